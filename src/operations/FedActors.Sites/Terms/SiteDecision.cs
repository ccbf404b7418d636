namespace FedActors.Sites.Terms;

/// <summary>The message that a node sends to the seed node while it is not taking part in the current run.</summary>
internal sealed record SiteDecision
{
    /// <summary>The site's decision; null if the node is exiting because its data do not fit the run.</summary>
    public Acceptance? Decision { get; init; }

    /// <summary>The run that the decision applies to; null if the node does not know the run yet.</summary>
    public string? Run { get; init; }

    /// <summary>
    /// The reason for the decision, as a clause that discloses nothing about the site's rows; null in other kinds of message.
    /// </summary>
    public string? Flaw { get; init; }

    /// <summary>Why the site declines; null in other messages.</summary>
    public DeclineCause? Cause { get; init; }

    /// <summary>Why the node has failed; null if it has not.</summary>
    public NodeFailure? Failure { get; init; }

    /// <summary>
    /// Whether the site's script loads its own data. Such a site sends only this field instead of a table description.
    /// </summary>
    public bool? HasOwnData { get; init; }

    /// <summary>
    /// The site's disclosure threshold (<c>cell-min</c>). In a cross-validated run, a site that does not describe its table
    /// sends only this field.
    /// </summary>
    public int? Threshold { get; init; }
}
