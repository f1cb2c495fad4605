"""Lightning finds bright squares. A site's file holds its number of images."""
import pathlib
import time

import lightning
import starling
import torch
import torchmetrics
from torch import nn


class Squares(lightning.LightningDataModule):
    def __init__(self, count):
        super().__init__()
        self.count = count

    def setup(self, stage):
        draw = torch.Generator().manual_seed(self.count)
        masks = torch.zeros(2 * self.count, 1, 16, 16)
        for mask, (row, column) in zip(masks, torch.randint(10, [len(masks), 2], generator=draw)):
            mask[0, row:row + 6, column:column + 6] = 1
        images = 100 * (masks + 0.5 * torch.randn(masks.shape, generator=draw))
        self.train, self.held_out = map(torch.utils.data.TensorDataset, images.chunk(2),
                                        masks.chunk(2))

    def train_dataloader(self):
        return torch.utils.data.DataLoader(self.train, 4, shuffle=True)

    def val_dataloader(self):
        return torch.utils.data.DataLoader(self.held_out, 4)


class Segmenter(lightning.LightningModule):
    def __init__(self, pause=0.0, norm=nn.BatchNorm2d):
        super().__init__()
        self.net = nn.Sequential(nn.Conv2d(1, 8, 3, padding=1), norm(8), nn.ReLU(),
                                 nn.Dropout(0.1), nn.Conv2d(8, 1, 3, padding=1))
        self.dice, self.auroc = torchmetrics.F1Score("binary"), torchmetrics.AUROC("binary")
        self.pause, self.steps = pause, 0

    def training_step(self, batch, index):
        time.sleep(self.pause)
        assert self.steps == self.global_step
        return nn.functional.binary_cross_entropy_with_logits(self.net(batch[0]), batch[1])

    def on_before_optimizer_step(self, optimizer):
        self.steps += 1

    def on_save_checkpoint(self, checkpoint):
        checkpoint["steps"] = self.steps

    def on_load_checkpoint(self, checkpoint):
        self.steps = checkpoint["steps"]

    def validation_step(self, batch, index):
        scores = self.net(batch[0])
        self.log("val_loss", nn.functional.binary_cross_entropy_with_logits(scores, batch[1]))
        self.dice.update(scores.sigmoid(), batch[1])
        self.auroc.update(scores.sigmoid(), batch[1].long())
        self.log("auroc", self.auroc)

    def on_validation_epoch_end(self):
        self.log("dice", self.dice.compute())
        self.dice.reset()

    def configure_optimizers(self):
        optimizer = torch.optim.Adam(self.parameters(), 0.03)
        schedule = torch.optim.lr_scheduler.CosineAnnealingLR(
            optimizer, self.trainer.estimated_stepping_batches)
        return [optimizer], [{"scheduler": schedule, "interval": "step"}]


if __name__ == "__main__":
    place = starling.this_node()
    config = place.config
    lightning.seed_everything(0)
    norm = (lambda width: nn.GroupNorm(1, width)) if "steps" in config else nn.BatchNorm2d
    module = Segmenter(config.get("pause", 0), norm)
    length = {"max_steps": config["steps"]} if "steps" in config else {"max_epochs": 6}
    trainer = lightning.Trainer(**length, accelerator="cpu", devices=config.get("devices", 1),
                                logger=False, enable_checkpointing=False, gradient_clip_val=1,
                                enable_progress_bar=False, enable_model_summary=False)
    starling.attach(trainer)
    trainer.fit(module, Squares(int(pathlib.Path(place.data_path).read_text())))
    torch.save(module.state_dict(), f"final-{place.number}.pt")
