using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.Planned;

namespace FedActors.Cli.Predictions;

/// <summary>Reads and suggests the options that <c>predict</c> has for forecasts.</summary>
internal static class ForecastOptions
{
    /// <param name="options">The values of <c>--interval</c>, such as "80,95", "80%" or "0.8".</param>
    public static double[] ParseCoverages(IEnumerable<string> options) =>
        [.. options.SelectMany(option => option.Split(',').Select(part => ParseCoverage(part.Trim(), option))).Distinct()];

    /// <summary>Returns the command that uses a run's model, or null unless that forecasts a number.</summary>
    public static string? SuggestCommand(StudyResult result, string modelPath)
    {
        TableModel? model = StudyModels.Find(result) is AutoModelFile file ? PlannedModels.Load(file) : null;
        if (ForecastRequest.FindChartObstacle(model) is not null)
        {
            return null;
        }

        string[] interval = ForecastRequest.FindIntervalObstacle(model) is null ? ["--interval", "80"] : [];
        return CommandText.Of(
            ["predict", "--model", modelPath, "--data", "TABLE", .. interval, "--to", "forecast.csv", "--chart", "forecast.html"]);
    }

    private static double ParseCoverage(string text, string option)
    {
        bool isNumber = decimal.TryParse(text.TrimEnd('%'), NumberStyles.Float, CultureInfo.InvariantCulture, out decimal number);
        double coverage = (double)(number < 1 && !text.EndsWith('%') ? number : number / 100);
        if (isNumber && coverage is >= ForecastRequest.CoverageMin and <= ForecastRequest.CoverageMax)
        {
            return coverage;
        }

        throw new UsageException($"--interval is '{option}'; expected the percentage of true values that the interval should "
            + $"contain, from {100 * ForecastRequest.CoverageMin} to {100 * ForecastRequest.CoverageMax:0.#}, as in 80 or 80,95.");
    }
}
