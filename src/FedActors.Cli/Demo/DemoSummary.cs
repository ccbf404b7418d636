using System.Text.Json.Nodes;

namespace FedActors.Cli.Demo;

/// <summary>The demo's closing lines, and the same facts as JSON.</summary>
internal sealed class DemoSummary(DemoResult result, DemoFolder folder, double seconds)
{
    private static int Digit => DemoResult.ShownDigit;

    private ExampleSet Images => result.Federation.Images;

    private int Image => result.ShownImage;

    private string ImageFile => folder.ImageOf(DemoFolder.Test, Digit, number: 1);

    public string TableTitle => $"Accuracy on {Images.Count} new images";

    /// <summary>Returns the headings, a row for each site alone, and the federation's row.</summary>
    public string[][] Table() =>
    [
        ["model", "trained on", "those digits", "all digits"],
        .. result.Alone.Select(own => (string[])
        [
            $"{own.Site.Name} alone", InvariantText.Join(' ', own.Site.Digits),
            Figures.Percent(own.Scores.On(own.Site.Digits).Accuracy), Figures.Percent(own.Scores.Overall.Accuracy),
        ]),
        ["the federation", "0 to 9", "", Figures.Percent(result.Federation.Overall.Accuracy)],
    ];

    public IEnumerable<string> Lines() =>
    [
        "",
        $"{TableTitle}:",
        "",
        .. Table().Select(row => $"  {row[0],-16}{row[1],-10}{row[2],14}{row[3],12}"),
        "",
        .. Prediction(),
        "",
        $"run {DemoFederation.Run}: {result.Rounds} rounds, {result.RoundsAfterRestart} of them under the new leader; "
            + $"the demo took {Figures.Seconds(seconds)}",
        $"report with the timeline: {folder.ReportFile}",
        $"model file {folder.Model}",
        "",
        "Next: use the model, or create a federation for your own files.",
        $"  {CommandText.Of("predict", "--model", folder.Model, "--data", ImageFile)}",
        $"  {CommandText.Of("init", "--help")}",
    ];

    public JsonObject Json()
    {
        ModelMetrics overall = result.Federation.Overall;
        JsonObject Run() => new JsonObject().And("committedRounds", result.Rounds).And("accuracy", overall.Accuracy)
            .And("loss", overall.Loss).And("modelDigest", result.ModelDigest);
        (int predicted, double probability) = result.Federation.Predict(Image);
        return Run()
            .And("modelFile", folder.Model)
            .And("nodes", result.Alone.Count)
            .And("endDetail", result.EndDetail)
            .And("wallSeconds", seconds)
            .And("runs", new JsonArray(
                Run().And("runId", DemoFederation.Run).And("roundsAfterRestart", result.RoundsAfterRestart)))
            .And("reportFile", folder.ReportFile)
            .And("accuracyBeforeJoin", result.BeforeJoin.Overall.Accuracy)
            .And("accuracyOnDropoutDigit", result.Federation.On([DemoSite.DropoutDigit]).Accuracy)
            .And("story", JsonAnswer.List(result.Events, each => new JsonObject()
                .And("event", each.Name).And("site", each.Site).And("round", each.Round).And("seconds", each.Seconds)))
            .And("alone", JsonAnswer.List(result.Alone, own => new JsonObject()
                .And("site", own.Site.Name).And("digits", JsonAnswer.List(own.Site.Digits, digit => digit))
                .And("accuracy", own.Scores.Overall.Accuracy)
                .And("accuracyOnOwnDigits", own.Scores.On(own.Site.Digits).Accuracy)))
            .And("prediction", new JsonObject()
                .And("file", ImageFile).And("digit", Digit).And("predicted", predicted).And("probability", probability));
    }

    private IEnumerable<string> Prediction()
    {
        (DemoSite site, DemoScores alone) = result.Alone[0];
        (int digit, double probability) = result.Federation.Predict(Image);
        string[] beside =
        [
            "", "Which digit is this?", $"{site.Name} alone says {alone.Predict(Image).Digit}.",
            $"The federation says {digit}, with probability {Figures.Percent(probability)}.",
        ];
        return DrawnDigits.AsText(Images.Subset([Image]).Features.ToArray())
            .Select((line, number) => $"{line}  {beside.ElementAtOrDefault(number)}".TrimEnd());
    }
}
