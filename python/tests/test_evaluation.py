"""The built-in evaluation against PyTorch's own losses, and a script's own evaluation."""

import importlib.util
import math
import types
import unittest

import fedactors
from fedactors._errors import ShareableError
from fedactors._evaluation import Evaluator
from fedactors._metrics import Metric
from fedactors._reports import Reports

HAS_TORCH = importlib.util.find_spec("torch") is not None
if HAS_TORCH:
    import torch
    from torch import nn
    from torch.nn import functional


def values(answer):
    return {each["name"]: Metric.of(each).value for each in answer["metrics"]}


def answer_of(model, data, evaluate=None, outputs=None):
    return Evaluator(types.SimpleNamespace(model=model), evaluate, outputs).measure(data, True)[0]


def measured(model, data, **options):
    return values(answer_of(model, data, **options))


def unequal(x, y):
    """Batches of unequal size, so that a mean of batch means is wrong."""
    return [(x[:3], y[:3]), (x[3:], y[3:])]


class OwnEvaluationTests(unittest.TestCase):
    DATA = ([[0.0]] * 7, [0] * 7)

    def test_perplexities_add_up_by_their_tokens(self):
        pooled = sum([fedactors.Perplexity(1.0, 10), fedactors.Perplexity(3.0, 30)])
        self.assertAlmostEqual(pooled.value, math.exp(2.5))

    def test_a_plain_number_counts_with_the_examples_that_were_read(self):
        answer = answer_of(None, self.DATA, lambda batches: {"score": sum(len(y) for _, y in batches) / 14})
        self.assertEqual(answer["metrics"], [{"name": "score", "kind": "mean", "total": 3.5, "count": 7}])

    def test_a_plain_perplexity_or_rmse_is_not_averaged(self):
        answer = answer_of(None, None, lambda: {"val/ppl": math.e, "rmse": 3, "num_examples": 10})
        self.assertEqual([(each["kind"], each["total"]) for each in answer["metrics"]], [("perplexity", 10), ("root-mean", 90)])

    def test_a_function_may_take_the_model_first(self):
        self.assertEqual(measured({"w": 3}, self.DATA, evaluate=lambda model, batches: {"w": model["w"]}), {"w": 3})

    def test_a_plain_number_without_any_count_is_asked_about(self):
        self.assertIn("has no count", answer_of(None, None, lambda: {"score": 0.5})["problem"])

    def test_a_bad_metric_is_named_and_the_others_stay(self):
        for bad in (math.nan, math.inf, None, "secret row", [1, 2], fedactors.Mean(1, -1), fedactors.Perplexity(5000, 2)):
            answer = answer_of(None, self.DATA, lambda _, bad=bad: {"bad": bad, "größe, [mm]": 2})
            self.assertEqual(values(answer), {"größe, [mm]": 2})
            self.assertIn('"bad"', answer["problem"])
            self.assertNotIn("secret", answer["problem"])

    def test_the_text_of_an_exception_is_not_shareable(self):
        def evaluate(_):
            raise ValueError("secret row")

        with self.assertRaisesRegex(RuntimeError, r"ValueError in test_evaluation.py, line \d+: secret row"):
            answer_of(None, self.DATA, evaluate)

    def test_a_result_without_names_is_refused_with_the_fix(self):
        with self.assertRaisesRegex(ShareableError, "returned a float. Return metrics by name"):
            answer_of(None, self.DATA, lambda _: 0.5)

    def test_reports_are_averaged_by_batch_size_and_weigh_as_the_site(self):
        reports = Reports()
        reports.add({"dice": 1.0, "tokens": fedactors.Sum(5), "loss": 2}, 30)
        reports.add({"dice": 0.0, "tokens": fedactors.Sum(6), "loss": 6}, 10)
        answer = reports.answer(200)
        self.assertEqual((values(answer), answer["loss"], answer["metrics"][0]["count"]), ({"dice": 0.75, "tokens": 11}, 3, 200))

    def test_equal_probabilities_of_predict_are_wrong_answers(self):
        trained = types.SimpleNamespace(answers=lambda x, y: ([[0.5, 0.5], [0.5, 0.5], [0.2, 0.8]], [0, 1, 1]))
        self.assertAlmostEqual(Evaluator(trained).measure([([0] * 3, [0] * 3)])[0]["accuracy"], 1 / 3)


@unittest.skipUnless(HAS_TORCH, "PyTorch is not installed")
class BuiltInEvaluationTests(unittest.TestCase):
    def setUp(self):
        torch.manual_seed(1)
        self.x, self.linear = torch.randn(40, 4), nn.Linear(4, 3)
        self.y = torch.randint(3, (40,))

    def assert_close(self, found, **wanted):
        for name, value in wanted.items():
            self.assertAlmostEqual(found[name], float(value.detach() if hasattr(value, "detach") else value), 4, name)

    def assert_asks(self, text, model, data, **options):
        with self.assertRaisesRegex(ShareableError, text):
            measured(model, data, **options)

    def test_logits_probabilities_and_their_logarithms_give_the_same_loss(self):
        made = self.linear(self.x)
        for last in (nn.Identity(), nn.Softmax(1), nn.LogSoftmax(1)):
            found = measured(nn.Sequential(self.linear, last), unequal(self.x, self.y))
            self.assert_close(found, loss=functional.cross_entropy(made, self.y))
            self.assert_close(found, accuracy=(made.argmax(1) == self.y).float().mean())

    def test_ties_are_wrong_answers(self):
        for outputs in (3, 1):
            dead = nn.Linear(4, outputs, bias=False)
            nn.init.zeros_(dead.weight)
            self.assertEqual(measured(dead, (self.x, self.y % 2))["accuracy"], 0)

    def test_one_output_is_read_with_or_without_a_sigmoid(self):
        single, y = nn.Linear(4, 1), self.y % 2
        with torch.no_grad():
            single.weight.mul_(0.05), single.bias.fill_(0.5)  # Logits that look like probabilities.
        loss = functional.binary_cross_entropy_with_logits(single(self.x)[:, 0], y.float())
        for model in (single, nn.Sequential(single, nn.Sigmoid(), nn.Flatten(0))):
            for labels in (y, y.float(), y.float()[:, None], y.bool()):
                self.assert_close(measured(model, unequal(self.x, labels)), loss=loss)
        self.assert_asks("may be probabilities", nn.Sequential(single, nn.Hardtanh(0, 1)), (self.x, y))

    def test_multi_label_rows_get_the_binary_cross_entropy(self):
        y, made = (self.x[:, :3] > 0).float(), self.linear(self.x)
        y[:3] = torch.eye(3)
        for outputs in (None, "logits"):
            found = measured(self.linear, unequal(self.x, y), outputs=outputs)
            self.assert_close(found, loss=functional.binary_cross_entropy_with_logits(made, y))
            self.assert_close(found, accuracy=((made > 0) == y.bool()).float().mean())

    def test_labels_that_may_be_classes_or_values_are_asked_about(self):
        hot, shares, made = functional.one_hot(self.y).float(), torch.rand(40, 3), self.linear(self.x)
        self.assert_asks('outputs="logits"', self.linear, (self.x, hot))
        self.assert_asks('outputs="values"', self.linear, (self.x, shares))
        self.assert_close(measured(self.linear, (self.x, hot), outputs="logits"), loss=functional.cross_entropy(made, self.y))
        self.assert_close(measured(self.linear, (self.x, shares), outputs="values"), loss=functional.mse_loss(made, shares))
        self.assert_close(measured(self.linear, (self.x, 5 * shares)), loss=functional.mse_loss(made, 5 * shares))
        self.assert_asks("do not fit", self.linear, (self.x, self.y), outputs="probabilities")

    def test_pixels_get_dice_and_ignored_ones_do_not_count(self):
        x, model = torch.randn(8, 1, 3, 3), nn.Conv2d(1, 3, 1)
        y = torch.randint(3, (8, 3, 3))
        y[:, 0] = 255
        answer, true = model(x).argmax(1)[:, 1:], y[:, 1:]
        dice = 2 * ((answer == true) & (true > 0)).sum() / ((answer > 0).sum() + (true > 0).sum())
        for data in (unequal(x, y), [{"image": x, "label": y[:, None], "name": ["a"] * 8}]):
            self.assert_close(measured(model, data), dice=dice, loss=functional.cross_entropy(model(x), y, ignore_index=255))

    def test_sequences_need_known_padding(self):
        model, x, y = nn.Embedding(9, 9), torch.randint(9, (6, 5)), torch.randint(9, (6, 5))
        self.assert_asks("padding", model, (x, y))
        self.assert_asks("labels equal the inputs", model, (x, x))
        y[0, 2:] = -100
        loss = functional.cross_entropy(model(x).transpose(1, 2), y)
        self.assert_close(measured(model, unequal(x, y)), loss=loss, perplexity=loss.exp())

    def test_a_batch_without_a_clear_label_is_asked_about(self):
        self.assert_asks("keys a, b.*evaluate=", self.linear, [{"a": self.x, "b": self.y}])
        self.assert_asks("length is 3", self.linear, [(self.x, self.y, self.y)])

    def test_labels_and_outputs_with_two_common_meanings_are_asked_about(self):
        x = torch.randn(8, 1, 3, 3)
        self.assert_asks("255", nn.Conv2d(1, 2, 1), (x, (x[:, 0] > 0).long() * 255))
        self.assert_asks("or are -1", self.linear, (self.x, torch.randint(-1, 2, (40, 3)).float()))
        self.assert_asks("from a sigmoid", nn.Sequential(self.linear, nn.Sigmoid()), (self.x, self.y))

    def test_a_squeezed_last_batch_of_one_counts(self):
        model = nn.Sequential(self.linear)
        model.register_forward_hook(lambda module, inputs, made: made.squeeze())
        found = measured(model, [(self.x[:39], self.y[:39]), (self.x[39:], self.y[39:].tolist())])
        self.assert_close(found, loss=functional.cross_entropy(self.linear(self.x), self.y))

    def test_a_diverged_model_gives_a_reason(self):
        self.assert_asks("not a finite number", self.linear, (self.x * math.nan, self.y))

    def test_evaluation_leaves_the_modes_of_modules_as_they_were(self):
        model = nn.Sequential(nn.Dropout(), nn.BatchNorm1d(4).eval())
        found = measured(model, (self.x, self.y), evaluate=lambda _: {"dropout": model[0].training, "x": not model.eval()})
        self.assertEqual((found["dropout"], model[0].training, model[1].training), (0, True, False))

    @unittest.skipUnless(importlib.util.find_spec("transformers"), "transformers is not installed")
    def test_a_causal_language_model_gets_the_perplexity_of_all_its_tokens(self):
        from transformers import LlamaConfig, LlamaForCausalLM, LlamaForSequenceClassification

        config = LlamaConfig(
            vocab_size=17, hidden_size=8, intermediate_size=8, num_hidden_layers=1, num_attention_heads=2, pad_token_id=0
        )
        model, ids = LlamaForCausalLM(config), torch.randint(1, 17, (5, 6))
        labels = ids.clone()
        labels[0, 2:] = -100
        loss = model(input_ids=ids, labels=labels).loss
        batches = [{"input_ids": ids[part], "labels": labels[part]} for part in (slice(1), slice(1, 5))]
        self.assert_close(measured(model, batches), loss=loss, perplexity=loss.exp())

        model, y = LlamaForSequenceClassification(config), self.y[:5] % 2
        made = model(input_ids=ids, labels=y)
        found = measured(model, [{"input_ids": ids, "label": y}])
        self.assert_close(found, loss=made.loss, accuracy=(made.logits.argmax(1) == y).float().mean())
