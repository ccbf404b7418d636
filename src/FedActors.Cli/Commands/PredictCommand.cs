using FedActors.Analyses.Models;
using FedActors.Analyses.TreeFiles;
using FedActors.Analyses.TreeInference;

namespace FedActors.Cli.Commands;

/// <summary><c>fedactors predict</c>: applies a trained model to the rows of a table.</summary>
internal static class PredictCommand
{
    public static Command Build()
    {
        Option<string> data = Options.Required("--data", "FILE", "The table: delimited text, an Excel workbook, a Parquet file "
            + "or a folder of Parquet parts. Columns are matched by name, and the label column is optional. For an image "
            + "model: an image or a folder of images. For a text model: lines to continue.");
        Option<string?> to = Options.Text("--to", "OUT.csv", "The output file for the predictions, or - for standard output. "
            + "Default: standard output.");
        Option<string[]> keep = Options.Several("--keep", "COLUMN", "A column to copy into the output, such as a patient ID.");
        Option<bool> commas = Options.Flag("--decimal-comma", "Write decimal commas and separate fields with semicolons, as "
            + "spreadsheets expect in many locales.");
        Option<string?> run = Options.Text("--config", "FILE.conf", "For a model defined by your own network or script: the "
            + "configuration used to train the model.");
        Option<string[]> at = Options.Several("--time", "TIME", "For a Cox model with a common baseline: also output the "
            + "survival probability at this time.");
        Option<bool> explain = Options.Flag("--explain", "For boosted trees: also output each column's SHAP value, and the "
            + "columns that contribute most to each prediction.");
        Option<string?> cutOff = Options.Text("--cut-off", "CLASS=P", "For two classes: predict this class if its probability is "
            + "at least P, as in yes=0.05. P alone applies to the second class. Default: predict the more probable class.");
        return new DocumentedCommand("predict", "Predict a class or value for each row of a table, or a class for each image.",
            "fedactors predict --model runs/heart/model.safetensors --data patients.csv --keep id --to predictions.csv", "fedactors predict --model runs/photos/model.safetensors --data photos")
        {
            data, to, keep, cutOff, at, explain, Options.Set, run, commas, Options.Json, ModelSource.Chosen,
        }.Does(parsed =>
        {
            var answers = new Answers(parsed.GetValue(data)!, parsed.GetValue(to) is "-" ? null : parsed.GetValue(to),
                parsed.GetValue(commas), parsed.WantsJson)
            {
                CutOff = parsed.GetValue(cutOff),
            };
            (string path, ModelCard card) = ModelSource.Look(parsed);
            PartialResultException.WarnIfPartial(card.RunId, card.Partial);
            double[] times = TimesOf(parsed.GetValue(at)!, () => ModelSource.OpenFitted(parsed));
            TreeModelFile? trees = ModelSource.OpenTrees(parsed);
            if (trees is null && parsed.GetValue(explain))
            {
                throw new UsageException("--explain needs boosted trees (model.kind = trees), because exact SHAP values are "
                    + $"computed from their splits; {path} contains a different kind of model. For a regression, `fedactors "
                    + "model show` lists the coefficients.");
            }

            TableOptions said = DataShowCommand.Read(
                [.. parsed.Settings.Except(parsed.GetValue(run) is null ? [] : NetworkPredictions.TrainerSettings(parsed))]);
            if (trees is null && NetworkPredictions.TrainerOf(path, card, parsed.GetValue(run), parsed) is { } trainer)
            {
                return NetworkPredictions.Write(path, card, trainer, said, parsed.GetValue(keep)!, answers);
            }

            if (card.Schema is { Picture: not null } pictures)
            {
                return OfPictures(ModelSource.Open(parsed), pictures, answers);
            }

            if (!ParquetFolder.Is(answers.Data))
            {
                ModelSource.Require("--data", answers.Data);
            }

            return trees is not null ? OfTable(trees, said, parsed.GetValue(keep)!, parsed.GetValue(explain), answers)
                : ModelSource.OpenFitted(parsed) is { } fitted ? OfTable(fitted, said, parsed.GetValue(keep)!, times, answers)
                : OfTable(ModelSource.Open(parsed), said, parsed.GetValue(keep)!, answers);
        });
    }

    private static double[] TimesOf(string[] texts, Func<FittedModel?> model) =>
        texts.Length == 0 ? []
        : model()?.Cox?.Baseline is not [.., { Time: var end }]
        ? throw new UsageException("--time needs a Cox model with one baseline hazard: fit the model with baseline = "
            + "\"common\" and no strata.")
        : [.. texts.Select(text =>
            double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double time) && time >= 0 && time <= end
            ? time : throw new UsageException($"--time is {text}; expected a number from 0 to {end}, the last time covered by "
                + "the baseline hazard.")).Distinct()];

    private static int OfTable(FittedModel model, TableOptions said, string[] kept, double[] times, Answers answers)
    {
        answers.RequirePlace();
        Table table = TablePredictor.OpenTable(answers.Data, model.Schema, said);
        return answers.Write(new FittedPredictor(model, table, kept) { Times = times }, model.Card, kept, "row");
    }

    private static int OfTable(TreeModelFile trees, TableOptions said, string[] kept, bool explains, Answers answers)
    {
        EnsembleText.WarnIfPartial(trees);
        answers.RequirePlace();
        Table table = TablePredictor.OpenTable(answers.Data, trees.Schema, said);
        return answers.Write(new TreePredictor(trees, table, kept, explains), trees.Card, kept, "row");
    }

    private static int OfTable(TrainedModel model, TableOptions said, string[] kept, Answers answers)
    {
        answers.RequirePlace();
        Schema schema = model.Card.Schema ?? throw new UsageException(
            "the model file has no column schema: it was written by an earlier version or another program, or the model was "
            + "not trained on a table. Give the schema with --schema FILE.json; "
            + "docs/reference/output-files.md#model-files has an example.");
        return answers.Write(new TablePredictor(model, TablePredictor.OpenTable(answers.Data, schema, said), kept), model.Card, kept, "row");
    }

    private static int OfPictures(TrainedModel model, Schema schema, Answers answers)
    {
        answers.RequirePlace();
        answers.RequireData();
        using var scorer = new Scorer(model);
        var predictor = new ImagePredictor(schema, answers.Data, (pixels, scores) => scorer.Score(pixels, scores));
        return answers.Write(predictor, model.Card, ["file"], "image");
    }
}
