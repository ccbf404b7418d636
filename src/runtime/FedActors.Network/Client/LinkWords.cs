using static FedActors.Network.Client.LinkLine.Matters;

namespace FedActors.Network.Client;

/// <summary>Formats link events as log lines and suppresses recent repeats. Not thread-safe.</summary>
internal sealed class LinkWords(TimeProvider time)
{
    // Unreachable seed nodes are retried about every two seconds, but the same failure is logged at most once in this interval.
    private static readonly TimeSpan SayAgain = TimeSpan.FromSeconds(30);

    private const string TryingAgain = "Retrying at least every two seconds.";

    // The maximum number of remembered failures. If there are more, some are logged again before the repeat interval has
    // passed.
    private const int ToldMax = 256;

    // The time at which each failure was last logged. It prevents alternating refusals from several seed nodes from flooding
    // the log.
    private readonly Dictionary<string, long> _told = [];
    private string? _ending;

    public LinkLine? Of(LinkEvent happened)
    {
        switch (happened)
        {
            case LinkEvent.Connected connected:
                _ending = null;
                _told.Clear();
                WelcomeTerms terms = connected.Terms;
                return new LinkLine(News, "connected",
                    $"connected to {Address(connected.Seed)}: run {terms.RunId}"
                    + (terms.Epoch.Value > 1 ? $", epoch {terms.Epoch}" : "")
                    + (terms.Incarnation.Value > 1 ? $"; this is incarnation {terms.Incarnation} of the site's node" : ""),
                    ("seed", Address(connected.Seed)), ("run", terms.RunId), ("epoch", terms.Epoch.Value), ("client", terms.Client.Value), ("incarnation", terms.Incarnation.Value));
            // Not logged here, because the refusal event that follows reports it.
            case LinkEvent.Lost { Refusal.Reason: Reasons.RunEnded or Reasons.ScoresFirst }: return null;
            case LinkEvent.Lost lost:
                return new LinkLine(Trouble, "disconnected", $"the connection to {Address(lost.Seed)} was lost: "
                    + $"{lost.Reason.TrimEnd('.')}. Reconnecting; work continues.",
                    ("seed", Address(lost.Seed)), ("reason", lost.Reason));
            case LinkEvent.Failed failed: return OfTrouble(Address(failed.Seed), failed.Reason, failed.Reason);
            case LinkEvent.Silent silent:
                return new LinkLine(Trouble, "silent", $"{Address(silent.Seed)} does not answer: the link is congested or "
                    + "interrupted, or the seed node hangs. Waiting; work continues.", ("seed", Address(silent.Seed)));
            case LinkEvent.Heard heard:
                return new LinkLine(News, "heard", $"{Address(heard.Seed)} answers again", ("seed", Address(heard.Seed)));
            case LinkEvent.AttachmentMissed missed:
                return new LinkLine(Trouble, "letter-missed", "an attachment could not be downloaded from "
                    + $"{Address(missed.Seed)}: {missed.Reason.TrimEnd('.')}. It will be requested again when the seed node "
                    + "resends its message.",
                    ("seed", Address(missed.Seed)), ("reason", missed.Reason));
            case LinkEvent.Refused { Refusal.Reason: Reasons.NotLeader } moved: return new LinkLine(Detail, "redirected", $"{Address(moved.Seed)}: {moved.Refusal.Detail}");
            case LinkEvent.Refused { Refusal.Reason: Reasons.RunEnded } ended: return OfEnd(ended.Refusal.Detail, $"the run has ended: {ended.Refusal.Detail.TrimEnd('.')}. Waiting for the next one.");
            case LinkEvent.Refused { Refusal.Reason: Reasons.ScoresFirst } scored: return OfEnd(scored.Refusal.Detail,
                "the run has ended. The sites are now summing the test scores of the last model.");
            case LinkEvent.Refused refused: return OfTrouble(Address(refused.Seed), refused.Refusal.Detail, refused.Refusal.Reason, Advice(refused.Refusal));
            default: return null;
        }
    }

    private LinkLine? OfEnd(string detail, string said)
    {
        if (_ending == detail)
        {
            return null;
        }

        _ending = detail;
        return new LinkLine(News, "run-ended", said, ("detail", detail));
    }

    private LinkLine? OfTrouble(string address, string trouble, string reason, string advice = TryingAgain)
    {
        // Deduplicate by reason code, because the text can contain a timestamp.
        string key = $"{address} {reason}";
        if (_told.TryGetValue(key, out long said) && time.GetElapsedTime(said) < SayAgain)
        {
            return null;
        }

        if (_told.Count >= ToldMax)
        {
            _told.Clear();
        }

        _told[key] = time.GetTimestamp();
        string text = $"{address}: {trouble}";
        return new LinkLine(Trouble, "not-connected", $"{text.TrimEnd('.')}. {advice}", ("reason", text));
    }

    private static string Advice(Refusal refusal) =>
        refusal.Reason == Reasons.BadTensors ? "This node is skipping the run and will retry later."
        : refusal.Retryable ? TryingAgain
        : refusal.Reason == Reasons.WrongRole ? DialFailure.LostCertificate
        : refusal.Reason is Reasons.CertificateExpired or Reasons.CertificateNotYetValid
            ? "If this machine's clock is right and the certificate is within its validity period, correct that seed node's "
                + "clock. Otherwise replace this node's kit with a renewed one; no restart is needed. The node keeps running "
                + "and retries each seed node within 30 seconds."
        : "The node will try the other seed nodes and exit only if all of them refuse it.";

    private static string Address(Uri seed) => seed.Text();
}

/// <summary>A log line that describes a link event.</summary>
/// <param name="Event">The stable event name.</param>
internal sealed record LinkLine(LinkLine.Matters Weight, string Event, string Text, params (string Name, object? Value)[] Fields)
{
    public enum Matters
    {
        Detail,

        News,

        Trouble,
    }
}
