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
        Option<string?> run = CreateConfigOption();
        Option<string[]> at = Options.Several("--time", "TIME", "For a Cox model with a common baseline: also output the "
            + "survival probability at this time.");
        Option<bool> explain = Options.Flag("--explain", "For table models: also output each column's SHAP value, and the "
            + "columns that contribute most to each prediction.");
        Option<string?> cutOff = Options.Text("--cut-off", "CLASS=P", "For two classes: predict this class if its probability is "
            + "at least P, as in yes=0.05. P alone applies to the second class. Default: predict the more probable class.");
        Option<string[]> interval = Options.Several("--interval", "PERCENT", "For a forecast: also output the bounds of the "
            + "prediction interval that should contain this share of the true values, as in 80 or 80,95.");
        Option<string?> chart = Options.Text("--chart", "OUT.html", "For a forecast: also draw the history, forecast and "
            + "intervals of each series in one file for a browser.");
        return new DocumentedCommand("predict", "Predict a class or value for each row of a table, or a class for each image.",
            "fedactors predict --model runs/heart/model.safetensors --data patients.csv --keep id --to predictions.csv",
            "fedactors predict --model runs/shops --data sales.xlsx --interval 80,95 --to forecast.csv --chart forecast.html",
            "fedactors predict --model runs/photos/model.safetensors --data photos")
        {
            data, to, keep, cutOff, at, interval, chart, explain, Options.Set, run, commas, Options.Json, ModelSource.Chosen,
        }.Does(parsed =>
        {
            SavedModel model = ModelSource.Open(parsed);
            ModelExporter.WarnIfPartial(model.Card.RunId, model.Card.Partial, Terminal.Errors);
            if (model.Card.NeedsSiteStatistics)
            {
                Terminal.Errors.Warn("this model's statistics of batch normalisation fitted the run's sites badly. Use your "
                    + $"site's own model, or make one with `{CommandText.Of("model", "adapt")}`.");
            }

            (TableOptions table, ConfigSection? training) = ReadSettings(parsed, parsed.GetValue(run));
            var request = new PredictionRequest(parsed.GetValue(data)!)
            {
                SurvivalTimes = [.. parsed.GetValue(at)!.Select(text => ParseTime(text, model)).Distinct()],
                Table = table,
                KeptColumns = parsed.GetValue(keep)!,
                Coverages = ForecastOptions.ParseCoverages(parsed.GetValue(interval)!),
                Draws = parsed.GetValue(chart) is not null,
                Explains = parsed.GetValue(explain),
                CutOff = parsed.GetValue(cutOff),
            };
            string? file = parsed.GetValue(to) is "-" ? null : parsed.GetValue(to);
            var answers = new Answers(request.Data, file, parsed.GetValue(commas), parsed.WantsJson, parsed.GetValue(chart));
            answers.RequirePlace();
            using Scoring scoring = ModelScoring.Open(model, request, training, Terminal.Errors);
            return answers.Write(scoring);
        });
    }

    public static Option<string?> CreateConfigOption() => Options.Text(
        "--config", "FILE.conf", "For a model defined by your own network or script: the configuration used to train the model.");

    /// <summary>With a configuration, the trainer's settings change how the network is started on this machine.</summary>
    public static (TableOptions Table, ConfigSection? Training) ReadSettings(ParseResult parsed, string? config)
    {
        string[] ofTrainer = config is null ? [] : Array.FindAll(parsed.Settings, IsOfTrainer);
        return (DataShowCommand.Read([.. parsed.Settings.Except(ofTrainer)]),
            config is null ? null : ConfigurationLoader.Load(ConfigurationFile.Require(config), ofTrainer));
    }

    private static bool IsOfTrainer(string setting) => setting.StartsWith("trainer.", StringComparison.Ordinal);

    private static double ParseTime(string text, SavedModel model)
    {
        double end = model.ReadLastSurvivalTime();
        if (double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double time) && time >= 0 && time <= end)
        {
            return time;
        }

        throw new UsageException(
            $"--time is {text}; expected a number from 0 to {end}, the last time covered by the baseline hazard.");
    }
}
