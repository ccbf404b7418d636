using System.Text.Json.Nodes;

namespace FedActors.Cli.Site;

/// <summary>Formats a request for the <c>site</c> commands.</summary>
internal static class RequestText
{
    private const int HeadingWidth = 13;

    public static string Title(RequestStatus status) =>
        SafeText.Line($"Request {status.ShortDigest} of {status.Kind} {status.Run}"
        + $"{(status is { IsCurrent: true, IsPending: false } ? " (current)" : "")}: {status.Standing}");

    public static IEnumerable<string> Lines(RequestStatus status)
    {
        yield return Title(status);
        IReadOnlyList<(string Heading, string Before)> changes = status.Changes();
        foreach ((string heading, string text) in status.Summary)
        {
            IEnumerable<string> before = changes.Where(change => change.Heading == heading)
                .SelectMany(change => Labelled("  before", RequestSummary.Lines(heading, change.Before)));
            foreach (string line in Labelled(heading, RequestSummary.Lines(heading, text)).Concat(before))
            {
                yield return line;
            }
        }

        if (status.ChangeNotice() is { } notice)
        {
            yield return notice;
        }
    }

    public static JsonObject Json(RequestStatus status, SiteRecords site) => new JsonObject()
        .And("run", status.Run)
        .And("kind", status.Kind)
        .And("digest", status.Digest)
        .And("state", status.State)
        .And("current", status.IsCurrent)
        .And("dataSet", status.DataSet)
        .And("manualApproval", site.NoEffectOf(status) is null)
        .And("by", status.Decision?.By)
        .And("time", status.Decision?.Time)
        .And("reason", status.Decision?.Reason)
        .And("summary", Headings(status.Summary))
        .And("earlier", status.Earlier is not { } earlier ? null
            : new JsonObject { ["digest"] = earlier.Digest, ["state"] = earlier.State, ["changed"] = Headings(status.Changes()) })
        .And("request", status.Request is null ? JsonNode.Parse(status.Project!.ToJson())
            : JsonSerializer.SerializeToNode(status.Request, AgreementJson.Default.SiteRequest));

    public static IEnumerable<string> Labelled(string label, IEnumerable<string> lines) =>
        lines.Select((line, i) => $"  {(i == 0 ? label : ""),-HeadingWidth}{line}");

    public static JsonObject Headings(IEnumerable<(string Heading, string Text)> parts) =>
        new(parts.Select(part => KeyValuePair.Create(part.Heading, (JsonNode?)part.Text)));
}
