namespace FedActors.Seed.Page;

/// <summary>How much attention a site needs. The dashboard sorts and colours its sites by it.</summary>
internal enum Attention
{
    /// <summary>The site is silent or has dropped out.</summary>
    Missing,
    Refusing,
    Warning,
    None,
}

/// <summary>A site's state in the words of the run's account.</summary>
internal sealed record SiteStatus(
    string Text, [property: JsonConverter(typeof(RecordConverters.Word<Attention>))] Attention Attention)
{
    public static SiteStatus Joining { get; } = new("joining", Attention.None);

    /// <param name="state">What the account says; null if the site takes part normally, or if the reader has no account.</param>
    /// <param name="isOver">Whether the run has ended or is not being served, so that connections say nothing about it.</param>
    /// <param name="mayJoin">Whether the run admits the site, if its node is connected and not in the run yet.</param>
    public static SiteStatus Describe(MemberRow member, SiteEvent? state, bool isOver, DateTimeOffset now, bool mayJoin = false)
    {
        if (member.Objection is not null)
        {
            return new("refuses the run's model", Attention.Refusing);
        }

        if (isOver && state is { IsOutage: true })
        {
            string since = $"{SiteEvents.Name(state.Kind)} from round {state.FirstRound}";
            return new(since + SiteEvents.Explain(state), Attention.Warning);
        }

        if (isOver)
        {
            return new("done", Attention.None);
        }

        // The account ends an outage only when the node has joined again.
        if (mayJoin && member.State == MemberStates.Connected && state is null or { Kind: IncidentKind.Dropout })
        {
            return Joining;
        }

        if (DescribeMissing(member, state, now) is { } missing)
        {
            return new(missing, Attention.Missing);
        }

        if (state is not null)
        {
            return new($"{SiteEvents.Name(state.Kind)}{SiteEvents.Explain(state)}", Attention.Warning);
        }

        return new(member.State, MemberStates.IsNotSelected(member.State) ? Attention.Warning : Attention.None);
    }

    /// <summary>Without an account, only the site's session is known.</summary>
    private static string? DescribeMissing(MemberRow member, SiteEvent? state, DateTimeOffset now)
    {
        DateTimeOffset? since = member.State == MemberStates.Away ? member.Since : member.SilentSince;
        string duration = now - since is { } time ? $" for {Figures.Seconds(Math.Max(1, Math.Round(time.TotalSeconds)))}" : "";
        if (state is { IsOutage: true, Cause: not IncidentCause.Unanswered })
        {
            return $"{SiteEvents.Name(state.Kind)}{duration}{SiteEvents.Explain(state)}";
        }

        return member.State switch
        {
            MemberStates.Silent => $"{SiteEvents.Name(IncidentKind.Silent)}{duration}",
            MemberStates.Outdated => member.State,
            MemberStates.Away when member.Since is null => "not connected",
            MemberStates.Away => $"{SiteEvents.Name(IncidentKind.Dropout)}{duration}",
            _ => null,
        };
    }
}
