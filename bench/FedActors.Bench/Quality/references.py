"""The pooled reference models of `fedactors bench quality`. Each returns class probabilities or numbers for the fresh rows."""

import copy
from typing import Any

import numpy

Array = Any


def hold_out(labels: Array, seed: int) -> tuple[Array, Array]:
    """Returns the rows to fit and the rows that decide when to stop: an eighth, with the same distribution of labels."""
    order = numpy.lexsort((numpy.random.default_rng(seed).random(len(labels)), labels))
    return numpy.setdiff1d(order, order[4::8]), order[4::8]


def linear(features: Array, labels: Array, fresh: Array, classes: int, seed: int) -> Array:
    from sklearn.linear_model import LogisticRegression, Ridge

    if classes:
        return LogisticRegression(max_iter=2000, random_state=seed).fit(features, labels).predict_proba(fresh)
    return Ridge().fit(features, labels).predict(fresh)


def trees(features: Array, labels: Array, fresh: Array, classes: int, seed: int) -> Array:
    from xgboost import XGBClassifier, XGBRegressor

    fit, check = hold_out(labels, seed)
    model = (XGBClassifier if classes else XGBRegressor)(
        n_estimators=1000, max_depth=6, learning_rate=0.1, early_stopping_rounds=20, n_jobs=1)
    model.fit(features[fit], labels[fit], eval_set=[(features[check], labels[check])], verbose=False)
    return model.predict_proba(fresh) if classes else model.predict(fresh)


def network(features: Array, labels: Array, fresh: Array, classes: int, seed: int) -> Array:
    """Trains the product's default dense network, or its CNN for images, with Adam. Keeps the epoch with the lowest loss."""
    import torch
    from torch import nn

    torch.manual_seed(seed)
    torch.set_flush_denormal(True)
    if features.ndim == 2:
        batch, patience = 64, 10
        model = nn.Sequential(
            nn.Linear(features.shape[1], 200), nn.ReLU(), nn.Linear(200, 200), nn.ReLU(), nn.Linear(200, classes or 1))
    else:
        batch, patience = 32, 5
        model = nn.Sequential(
            nn.Conv2d(1, 32, 5, padding=2), nn.ReLU(), nn.MaxPool2d(2), nn.Conv2d(32, 64, 5, padding=2), nn.ReLU(),
            nn.MaxPool2d(2), nn.Flatten(), nn.Linear(64 * 7 * 7, 512), nn.ReLU(), nn.Linear(512, classes))
    x, y = torch.tensor(features).float(), torch.tensor(labels).long() if classes else torch.tensor(labels).float()[:, None]
    loss = nn.CrossEntropyLoss() if classes else nn.MSELoss()
    fit, check = map(torch.tensor, hold_out(labels, seed))
    optimizer = torch.optim.Adam(model.parameters(), fused=True)
    lowest, best, best_epoch = numpy.inf, model, 0
    for epoch in range(200):
        for rows in fit[torch.randperm(len(fit))].split(batch):
            optimizer.zero_grad()
            loss(model(x[rows]), y[rows]).backward()
            optimizer.step()
        if (value := loss(model(x[check]), y[check]).item()) < lowest:
            lowest, best, best_epoch = value, copy.deepcopy(model), epoch
        elif epoch - best_epoch == patience:
            break
    with torch.no_grad():
        outputs = torch.cat([best(rows) for rows in torch.tensor(fresh).float().split(256)]).double()
    return (outputs.softmax(1) if classes else outputs[:, 0]).numpy()
