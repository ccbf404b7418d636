namespace FedActors.Sites.Records;

/// <summary>A request and where it stands.</summary>
/// <param name="IsCurrent">Whether it is the request of a run that the seeds lead at present.</param>
/// <param name="Decision">The latest one; null if nobody has decided.</param>
internal sealed record RequestStatus(SiteRequest Request, string Digest, bool IsCurrent, Approval? Decision)
{
    private const int ShortDigits = 12;

    /// <summary>For an undecided request, the request of the same run that was decided last; null if there is none.</summary>
    public RequestStatus? Earlier { get; init; }

    public string Run => Request.Description.Run;

    public string ShortDigest => Shorten(Digest);

    public bool IsPending => IsCurrent && Decision is null;

    public bool IsApproved => Decision?.Verdict == Verdict.Approved;

    /// <summary>pending, undecided (and no longer asked for), approved, rejected or withdrawn.</summary>
    public string State => Decision is { } decision ? SettingType.Kebab(decision.Verdict) : IsCurrent ? "pending" : "undecided";

    /// <summary>The state with who decided, when and why.</summary>
    public string Standing => Decision is { } decision
        ? $"{State} by {decision.By} at {SiteText.Time(decision.Time)}{(decision.Reason is { } why ? $": {why}" : "")}"
        : IsCurrent ? "waiting for a decision" : "never decided, and no longer asked for";

    public static string Shorten(string digest) => digest[..Math.Min(ShortDigits, digest.Length)];

    public bool Allows(Verdict verdict) => verdict != Verdict.Withdrawn || IsApproved;

    /// <summary>
    /// The headings that read differently in <see cref="Earlier"/>, with their text there. A new row count is no change.
    /// </summary>
    public IReadOnlyList<(string Heading, string Before)> Changes() => Earlier is null ? []
        : [.. RequestSummary.Of(Earlier.Request.Lasting()).Except(RequestSummary.Of(Request.Lasting()))];

    /// <summary>A sentence that names the <see cref="Changes"/>; null without an earlier request.</summary>
    public string? ChangeNotice() => Earlier is null ? null
        : $"An earlier request of this run, {Earlier.ShortDigest}, was {Earlier.State}. Changed since then: "
            + (Changes() is { Count: > 0 } changes ? string.Join(", ", changes.Select(change => change.Heading))
                : "only technical details that this summary does not show") + ".";
}
