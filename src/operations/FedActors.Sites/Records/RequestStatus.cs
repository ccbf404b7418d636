using FedActors.Core.Projects;

namespace FedActors.Sites.Records;

/// <summary>An approval request and its current state.</summary>
/// <param name="Request">The request of a run; null if this is a version of a project.</param>
/// <param name="IsCurrent">Whether the request belongs to an active run.</param>
/// <param name="Decision">The latest decision; null if there is none.</param>
internal sealed record RequestStatus(SiteRequest? Request, string Digest, bool IsCurrent, Approval? Decision)
{
    public const int ShortDigits = 12;

    /// <summary>If this request is undecided, the same run's most recently decided request; null if there is none.</summary>
    public RequestStatus? Earlier { get; init; }

    public Project? Project { get; init; }

    /// <summary>The name of the run or the project.</summary>
    public string Run => Project?.Name ?? Request!.Description.Run;

    public string Kind => Project is null ? "run" : "project";

    public string? DataSet => Request?.DataSet ?? Project?.DataSet;

    public IReadOnlyList<(string Heading, string Text)> Summary =>
        Request is null ? ProjectSummary.Of(Project!) : RequestSummary.Of(Request);

    private IReadOnlyList<(string Heading, string Text)> LastingSummary => (this with { Request = Request?.Lasting() }).Summary;

    public string ShortDigest => Shorten(Digest);

    public bool IsPending => IsCurrent && Decision is null;

    public bool IsApproved => Decision?.Verdict == Verdict.Approved;

    /// <summary>One of pending, undecided (no longer requested), approved, rejected or withdrawn.</summary>
    public string State => Decision is { } decision ? SettingType.Kebab(decision.Verdict) : IsCurrent ? "pending" : "undecided";

    /// <summary>The state as text, including who decided, when and why.</summary>
    public string Standing =>
        Decision is { Trusted: not null } trust ? $"approved, because {trust.By} trusts the sender with code"
        : Decision is { } decision
        ? $"{State} by {decision.By} at {SiteText.Time(decision.Time)}{(decision.Reason is { } why ? $": {why}" : "")}"
        : IsCurrent ? "waiting for a decision" : "never decided, and no longer requested";

    public static string Shorten(string digest) => digest[..Math.Min(ShortDigits, digest.Length)];

    public bool Allows(Verdict verdict) => verdict != Verdict.Withdrawn || IsApproved;

    /// <summary>
    /// Whether the site has refused this request, and the run has sent no later one. The refusal may have ended the run, which
    /// its operator can resume after an approval.
    /// </summary>
    /// <param name="all">All requests, oldest first.</param>
    public bool IsLastRefusal(IEnumerable<RequestStatus> all) =>
        Decision is not null && !IsApproved && all.Last(other => other.Run == Run).Digest == Digest;

    /// <summary>
    /// Returns the summary headings whose text differs from <see cref="Earlier"/>, with their earlier text. Changed row counts
    /// are ignored.
    /// </summary>
    public IReadOnlyList<(string Heading, string Before)> Changes() => Earlier is null ? []
        : [.. Earlier.LastingSummary.Except(LastingSummary)];

    /// <summary>Returns a sentence that lists the <see cref="Changes"/>, or null if there is no earlier request.</summary>
    public string? ChangeNotice() => Earlier is null ? null
        : $"An earlier request for this {Kind}, {Earlier.ShortDigest}, was {Earlier.State}. Changed since then: "
            + (Changes() is { Count: > 0 } changes ? string.Join(", ", changes.Select(change => change.Heading))
                : "only technical details that this summary does not show") + ".";
}
