using System.Text.Json.Nodes;

namespace FedActors.Cli.Site;

/// <summary><c>fedactors site failure</c>: shows the error of a run's code, and releases exactly that text.</summary>
internal static class FailureCommand
{
    public static Command Build()
    {
        var name = new Argument<string>("RUN") { Description = "The run whose code has failed at this site." };
        Option<string?> release =
            Options.Text("--release", "DIGEST", "Send the text with this digest to everybody who can see the run's status.");
        return new DocumentedCommand(
            "failure", "Read why a run's code has failed at this site, and release that text to its researcher.",
            "fedactors site failure heart-2 --kit kits/anna")
        {
            name, release, DecisionCommands.By,
        }.AtSite((site, parsed) =>
        {
            string run = parsed.GetValue(name)!;
            string[] lines = new CodeFailures(site.State).Find(run) ?? throw new UsageException(SafeText.Line(
                $"no code that a run named {run} brought has failed at this site. `fedactors site log` shows other causes."));
            string digest = $"{Sha256Digest.Of(Encoding.UTF8.GetBytes(string.Join('\n', lines)))}";
            string? read = parsed.GetValue(release);
            if (read is not null)
            {
                Send(site, parsed, run, DecisionCommands.IsPrefix(read, digest) ? new(lines) : throw new UsageException(
                    "the text has another digest, so nothing was sent. Read it again without --release."));
            }

            JsonAnswer.Print(
                parsed,
                () => new JsonObject().And("run", run).And("digest", digest).And("released", read is not null)
                    .And("lines", JsonAnswer.List(lines, line => line)),
                read is not null ? [$"Released. The researcher reads it with {CommandText.Of("status", "--run", run)}"] :
                [
                    .. lines.Select(line => $"  | {line}"), "", "The code wrote this text, which can quote rows.",
                    $"To release: {SiteCommand.LineFor(parsed, "failure", run, "--release", RequestStatus.Shorten(digest))}",
                ]);
        });
    }

    private static void Send(SiteRecords site, ParseResult parsed, string run, ReleasedFailure failure)
    {
        using ClusterConnection cluster =
            ClusterConnection.Open(SiteCommand.FileOf(parsed), [], parsed.Settings, Terminal.Errors);
        PublicationLog.Write(
            site.State, new(DateTimeOffset.UtcNow, SiteLogEvent.Release, CodeFailures.LogKind, "the error text of the run's code")
            {
                Run = run, By = DecisionCommands.PersonOf(parsed),
                Values = JsonSerializer.SerializeToElement(failure, AdminJson.Default.ReleasedFailure).GetProperty("lines"),
            });
        cluster.AskAny(client => client.ReleaseAsync(run, failure));
    }
}
