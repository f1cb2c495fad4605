"""An app's pyproject.toml, its overrides, the command line and the flwr dependency."""
import sys

import flwr
import pytest
from flwr.common.config import get_fused_config_from_dir, parse_config_args
from flwr.supercore import telemetry

from flower_apps import ADDING_CLIENT, PROJECT, averaging_server, final_model, write_app
from starling import flower
from starling.flower.__main__ import main
from starling.flower._project import read_project

CONFIG = 'lr = 0.1\nname = "a"\nflag = false\nmodel.depth = 2\nmodel.head = {width = 3}\n'


@pytest.mark.parametrize("overrides", [
    None, ["lr=1e-3 flag=true"], ["name='two words'", 'model.depth=5 model.head.width="x=y"']])
def test_the_run_config_is_the_one_that_flower_computes(tmp_path, overrides):
    write_app(tmp_path, config=CONFIG)
    assert read_project(tmp_path, overrides).run_config == get_fused_config_from_dir(
        tmp_path, parse_config_args(overrides))


def test_overrides_come_from_dicts_and_files(tmp_path):
    write_app(tmp_path, config=CONFIG)
    (tmp_path / "more.toml").write_text("\ufeff[model]\r\ndepth = 7\r\n")
    for overrides in {"model": {"depth": 7}}, {"model.depth": 7}, str(tmp_path / "more.toml"):
        assert read_project(tmp_path, overrides).overrides == {"model.depth": 7}


@pytest.mark.parametrize("overrides, message", [
    ("nme='b'", "nme is not in .* did you mean name"), ("name=b", "quoted text"),
    ("lr=0.1 flag", "cannot read 'flag'"), ("lr=0,1", "cannot read lr=0,1"),
    ("lr=[1]", "lr is a list"), ("absent.toml", "cannot read absent.toml")])
def test_a_wrong_override_is_named(tmp_path, overrides, message):
    with pytest.raises(ValueError, match=message):
        read_project(write_app(tmp_path, config=CONFIG), overrides)


@pytest.mark.parametrize("old, new, message", [
    ("[project]", "[project", "not valid TOML.*line 1"),
    ("clientapp =", "client =", r"needs clientapp = .* in \[tool.flwr.app.components\]"),
    ("small_app:client", "small_app.client", "expected MODULE:ATTRIBUTE"),
    ("small_app:client", "absent.inner:client", "there is no module absent"),
    ("small_app:client", "small_app:absent", "small_app has no absent"),
    ("small_app:client", "small_app:server", "it is a ServerApp, not a ClientApp"),
    ("config]\n", "config]\nsizes = [1]\n", "sizes is a list")])
def test_a_wrong_project_file_is_explained(tmp_path, old, new, message):
    (write_app(tmp_path) / "pyproject.toml").write_text(PROJECT.replace(old, new))
    with pytest.raises(ValueError, match=message):
        flower.run(tmp_path)


def test_two_apps_with_the_same_module_name_run_one_after_the_other(tmp_path):
    for rounds in 1, 2:
        app = write_app(tmp_path / str(rounds), ADDING_CLIENT,
                        averaging_server(arguments=f"num_rounds={rounds}"))
        assert final_model(flower.run(app, nodes=3)) == pytest.approx([2 * rounds] * 2)


@pytest.mark.parametrize("words, message", [
    ("--report out", "--report needs --swarm"), ("--swarm", "--swarm needs a FILE"),
    ("--swarm s.yaml --processes 2", "--processes does not work with --swarm"),
    ("--swarm s.yaml --set max", "expected SECTION.KEY=VALUE")])
def test_flags_that_would_have_no_effect_are_rejected(capsys, words, message):
    with pytest.raises(SystemExit, match="2"):
        main(["app", *words.split()])
    assert message in capsys.readouterr().err


@pytest.mark.parametrize("words, message", [
    ("--nodes 0", "nodes: expected 1 or more"), ("--threads 0", "threads: expected 1 or more"),
    ("--nodes 2 --processes 3", "processes: expected 0 to 2"), ("--as ant", "need hosts"),
    ("--set rounds.max=2", "need hosts"), ("--swarm absent.yaml", "absent.yaml")])
def test_wrong_values_end_with_status_2(tmp_path, caplog, words, message):
    assert main([str(write_app(tmp_path)), *words.split()]) == 2
    assert message in caplog.text


def test_a_missing_or_unsupported_flwr_says_what_to_install(tmp_path, monkeypatch):
    monkeypatch.setattr(flwr, "__version__", "1.8.0")
    with pytest.raises(ImportError, match="flwr 1.8.0 is not supported: pip install"):
        flower.run(write_app(tmp_path))
    monkeypatch.setitem(sys.modules, "flwr", None)
    with pytest.raises(ImportError, match="need the package flwr.*pip install"):
        flower.run(tmp_path)


def test_telemetry_is_off_even_if_flwr_was_imported_first(tmp_path, monkeypatch):
    monkeypatch.delenv("FLWR_TELEMETRY_ENABLED")
    monkeypatch.setattr(telemetry, "FLWR_TELEMETRY_ENABLED", "1")  # its default; nothing is sent
    flower.run(write_app(tmp_path, "server.main()(lambda grid, context: None)"))
    assert telemetry.FLWR_TELEMETRY_ENABLED == "0"
