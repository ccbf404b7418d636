using System.Text.Json.Nodes;

namespace FedActors.Sites.Exit;

/// <summary>Describes the values in session messages for the site's log.</summary>
internal static class ReleaseText
{
    public static string Of(AggregatorMessage.Hello hello) => $"joined with weight {hello.Examples}"
        + (hello.Capabilities?.ExamplesPerClass is { } counts ? $", rows by class {InvariantText.Join(", ", counts)}" : "")
        + (hello.Capabilities?.Classes is { } classes
            ? $", the numbers of its classes ({InvariantText.Join(", ", classes)})" : "")
        + (hello.Capabilities?.Code is { } code ? $", code {code}" : "")
        + (hello.Capabilities?.OtherVersions is { } versions ? $", the versions {versions}" : "")
        + "; heartbeats repeat this information and add the machine's core count, memory and link speed, "
        + "whether a transfer is under way, and which changes to the run this site would refuse";

    public static string Of(UpdateNote note) => string.Concat(
        $"weight {note.Examples}",
        note.Steps > 0 ? $", {note.Steps} steps" : null,
        note.IsAdaptive ? ", that the optimiser is adaptive" : null,
        note.Limit?.BatchMax is { } rows ? $", at most {Figures.Count(rows, "example")} at once" : null,
        note.Limit?.Layers is { } layers ? $", training of only the last {Figures.Count(layers, "layer")}" : null,
        note.TrainLoss is { } loss ? $", training loss {loss}" : null,
        note.GlobalLoss is { } before ? $", loss of the received model {before}" : null,
        note.GlobalAccuracy is { } accuracy ? $", accuracy of the received model {accuracy}" : null,
        note.WithinClip is { } isWithin ? (isWithin ? ", within the clip bound" : ", clipped") : null,
        note.Score is { } score ? $", test {score.By.Name()} {score.Value}" : null,
        note.Metrics is { } metrics ? $", metrics {string.Join(", ", metrics.Select(metric => metric.Label))}" : null,
        note.InputTag is not null ? ", a tag that shows whether the same task gave the same update before" : null,
        note.Check?.Size is { } size ? $", norm 2^{size}" : null,
        note.Check is { IsFaulty: true } ? ", a notice that the trainer's update was faulty and was held back" : null,
        note.HasMetricProblem ? ", a notice that a metric could not be computed" : null);

    /// <summary>Converts named metrics to the values of a log entry.</summary>
    public static JsonObject Of(IEnumerable<NamedMetric> metrics) =>
        new(metrics.DistinctBy(metric => metric.Label).Select(metric =>
        KeyValuePair.Create(metric.Label, (JsonNode?)new JsonObject
        {
            ["value"] = double.IsFinite(metric.Value) ? metric.Value : null, ["total"] = metric.Total, ["count"] = metric.Count,
        })));

    public static string Of(SecAggReply reply) => reply switch
    {
        SecAggReply.Keys => "public keys for this round's masks",
        SecAggReply.Shares => "encrypted shares of the mask secrets, for other sites",
        SecAggReply.Signature => "a signature confirming which sites are in the sum",
        _ => "shares that unmask the sum",
    };
}
