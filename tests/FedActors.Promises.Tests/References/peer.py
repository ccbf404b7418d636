"""Fits scikit-learn to the problems in a JSON file, and prints the loss of each on its fresh rows."""

import json
import sys
from pathlib import Path

from sklearn import ensemble, linear_model, metrics, neural_network

CLASSIFIERS = {
    "Linear": linear_model.LogisticRegression(),
    "Network": neural_network.MLPClassifier((16,), solver="lbfgs", alpha=1, random_state=1),
    "Trees": ensemble.HistGradientBoostingClassifier(max_depth=3, early_stopping=True, random_state=1),
}
REGRESSORS = {
    "Linear": linear_model.Ridge(),
    "Network": neural_network.MLPRegressor(hidden_layer_sizes=(16,), solver="lbfgs", alpha=1, random_state=1),
    "Trees": ensemble.HistGradientBoostingRegressor(max_depth=3, early_stopping=True, random_state=1),
}

for problem in json.loads(Path(sys.argv[1]).read_text()):
    family, (x, y), (fresh_x, fresh_y) = problem
    if isinstance(y[0], str):
        print(metrics.log_loss(fresh_y, CLASSIFIERS[family].fit(x, y).predict_proba(fresh_x)))
    else:
        print(metrics.mean_squared_error(fresh_y, REGRESSORS[family].fit(x, y).predict(fresh_x)))
