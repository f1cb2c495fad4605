#!/usr/bin/env python3
"""POST /api/v1/predict answers as `starling predict` does.

Usage: predict_test.py STARLING [UNITTEST OPTION]…
"""
import csv
import json

import standing
from standing import ROOT, until

HOSPITALS = ROOT / "examples/hospitals"


def typed(cell):
    try:
        return float(cell)
    except ValueError:
        return cell or None


class Predict(standing.Standing):
    def train(self, swarm):
        (self.folder / "swarm.yaml").write_text(swarm)
        api = self.serve("swarm.yaml")
        until(lambda: api("GET", "training")["state"] == "rounds_done")
        (self.folder / "model.safetensors").write_bytes(api("GET", "model"))

    def command(self, table, *words):
        return json.loads(self.call("starling", "predict", "model.safetensors", "-", "--json",
                                    *words, given=table))["rows"]

    def route(self, **request):
        answer = self.api("POST", "predict", request)
        self.assertEqual(self.api.status, 200, answer)
        return answer

    def test_patients_are_read_with_words_missing_values_and_units(self):
        (self.folder / "data").symlink_to(HOSPITALS / "data")
        self.train((HOSPITALS / "swarm.yaml").read_text().replace("max: 60", "max: 10"))
        lines = (HOSPITALS / "data/south.csv").read_text().splitlines()[:21]
        lines += ["61,,yes,,99.5,5.1,,70,6.5,2.0,ill", "48,x,no,120,80.1,4.9,77,66,7.1,4.0,well"]
        names, *cells = csv.reader(lines)
        rows = [[typed(cell) for cell in row] for row in cells]
        for site in {}, {"site": "south"}, {"site": "north"}:
            expected = self.command("\n".join(lines), *(f"--site={s}" for s in site.values()))
            for request in ({"inputs": [dict(zip(names, row)) for row in rows]},
                            {"inputs": [row[::-1] for row in cells], "columns": names[::-1]},
                            {"inputs": [row[:-1] for row in rows]}):
                answer = self.route(**request, **site)
                self.assertEqual(answer["rows"], expected)
                self.assertIn("in 1 row: 'x'", " ".join(answer["remarks"]))
                self.assertEqual("warnings" in answer, site == {"site": "north"}, answer)
        self.assertIn(", ".join(names[:-1]), answer["remarks"][-1])
        with_label = self.api("POST", "predict", {"inputs": rows})
        self.assertEqual((self.api.status, with_label["error"]), (400, "invalid"))
        self.assertIn("10 values (age, sex, ", with_label["message"])

    def test_a_text_classifier_takes_texts(self):
        (self.folder / "texts.csv").write_text("text,mood\n" + "".join(
            f"a {word} day number {i},{mood}\n"
            for i in range(40) for word, mood in (("good", "glad"), ("rotten", "sad"))))
        self.train("swarm: {nodes: 3}\nrounds: {max: 3, deadline: 60s}\n"
                   "data: {kind: sentences, path: texts.csv, length: 32}\n"
                   "model: {kind: network, stack: [embed_text 64, dense auto]}\n")
        texts = ["a good day", 'rotten, "truly"']
        expected = self.command("".join(json.dumps({"text": text}) + "\n" for text in texts))
        self.assertNotEqual(expected[0], expected[1])
        for inputs in texts, [[text] for text in texts], [{"note": text} for text in texts]:
            self.assertEqual(self.route(inputs=inputs)["rows"], expected)


if __name__ == "__main__":
    standing.main()
