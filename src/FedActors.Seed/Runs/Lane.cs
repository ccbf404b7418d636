using System.Text.RegularExpressions;

namespace FedActors.Seed.Runs;

/// <summary>
/// Where nodes meet a run: its sessions with their tasks and spool, the sites' tables, its status and its log. The queue's lane
/// serves one run after the other. Each concurrent run has a lane of its own.
/// </summary>
internal sealed partial class Lane
{
    public Lane(SessionHub sessions, RunProgress progress, ILogger log)
    {
        (Sessions, Progress, Log) = (sessions, progress, log);
        Tables = new TableRegistry(() => sessions.NotLeading, TimeProvider.System)
        {
            MisfitReport = (node, error) =>
                log.Event(LogLevel.Warning, "columns", $"{node} has ended: {error}", ("node", node), ("reason", error)),
        };
        Tables.Decisions.Changed = (node, sentence) =>
            log.Event(LogLevel.Warning, "decision", sentence, ("node", node), ("reason", sentence));
        (sessions.Tables, sessions.Knocked) = (Tables, Tables.Knock);
        (progress.Sessions, progress.Waiting, progress.Undecided) = (sessions, () => Tables.Waiting, Tables.Decisions.Sentences);
    }

    public SessionHub Sessions { get; }

    public TableRegistry Tables { get; }

    public RunProgress Progress { get; }

    public ILogger Log { get; }

    /// <summary>The nodes that have a session.</summary>
    public IEnumerable<ClientId> Connected => Sessions.Sessions.Select(session => session.Client);

    /// <summary>A refusal that holds a node back for a moment, in which the lane may get its aggregator.</summary>
    public static Refusal NotYet(string reason, int retryMilliseconds = 100) =>
        new(Reasons.NoLeader, $"{reason}; connect again.", Retryable: true, RetryAfterMilliseconds: retryMilliseconds);

    /// <summary>A run is about to begin here. Nodes that ask now wait for it.</summary>
    public void ExpectRun()
    {
        Tables.ExpectBrief();
        Sessions.StepDown(NotYet("the seed looks up how far the run is"));
    }

    /// <summary>Nodes are asked to train this model next. A short one travels with their tasks.</summary>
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

    /// <summary>Replaces the site numbers in a sentence of the run's machines with the names that operators know.</summary>
    public string WithNames(string sentence) => NumberedSite().Replace(
        sentence, match =>
            Sessions.NameOf(new ClientId(int.Parse(match.Groups[1].ValueSpan, CultureInfo.InvariantCulture))) ?? match.Value);

    [GeneratedRegex(@"(?<![\w-])client-([0-9]{1,6})\b")]
    private static partial Regex NumberedSite();
}
