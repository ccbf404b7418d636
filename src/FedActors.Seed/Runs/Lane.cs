using System.Text.RegularExpressions;

namespace FedActors.Seed.Runs;

/// <summary>
/// The connection point for a run's nodes. It holds the sessions, tasks, update spool, table descriptions, status and log. All
/// queued runs use one instance in turn. Each concurrent run has a separate instance.
/// </summary>
internal sealed partial class Lane
{
    public Lane(SessionHub sessions, RunProgress progress, ILogger log)
    {
        (Sessions, Progress, Log) = (sessions, progress, log);
        Tables = new TableRegistry(() => sessions.NotLeading, TimeProvider.System)
        {
            MisfitReport = (node, error) =>
                log.Event(LogLevel.Warning, "columns", $"{node} has exited: {error}", ("node", node), ("reason", error)),
        };
        Tables.Decisions.Changed = (node, sentence) =>
            log.Event(LogLevel.Warning, "decision", sentence, ("node", node), ("reason", sentence));
        (sessions.Tables, sessions.Knocked) = (Tables, Tables.Knock);
        (progress.Sessions, progress.Waiting, progress.Decisions) = (sessions, () => Tables.Waiting, Tables.Decisions);
    }

    public SessionHub Sessions { get; }

    public TableRegistry Tables { get; }

    public RunProgress Progress { get; }

    public ILogger Log { get; }

    /// <summary>The nodes that have a session.</summary>
    public IEnumerable<ClientId> Connected => Sessions.Sessions.Select(session => session.Client);

    /// <summary>Returns a retryable refusal for nodes that connect before the run has an aggregator.</summary>
    public static Refusal NotYet(string reason, int retryMilliseconds = 100) =>
        new(Reasons.NoLeader, $"{reason}; connect again.", Retryable: true, RetryAfterMilliseconds: retryMilliseconds);

    /// <summary>Makes connecting nodes wait for a run that is about to begin.</summary>
    public void ExpectRun()
    {
        Tables.ExpectBrief();
        Sessions.StepDown(NotYet("the seed node is loading the run's state"));
    }

    /// <summary>Sets the model that nodes train next. A small model is sent inline with their tasks.</summary>
    public void Choose(Sha256Digest digest, ModelVector model)
    {
        if ((long)model.Dimension * sizeof(float) > EnclosedBody.BytesMax)
        {
            Sessions.Enclose(digest, default);
            return;
        }

        Sessions.Enclose(digest, SafetensorsWriter.ToArray(model));
    }

    public string NameOf(ClientId client) => Sessions.NameOf(client) ?? $"{client}";

    /// <summary>Replaces the client numbers in a state machine's message with site names.</summary>
    public string WithNames(string sentence) => NumberedSite().Replace(
        sentence, match =>
            Sessions.NameOf(new ClientId(int.Parse(match.Groups[1].ValueSpan, CultureInfo.InvariantCulture))) ?? match.Value);

    [GeneratedRegex(@"(?<![\w-])client-([0-9]{1,6})\b")]
    private static partial Regex NumberedSite();
}
