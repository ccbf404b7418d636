namespace FedActors.Data.Tables.Options;

/// <summary>What is already public of one of a site's columns.</summary>
/// <param name="Values">The values that the site has disclosed, or that the run lists.</param>
/// <param name="Use">How the site's latest description offered the column to a run.</param>
internal sealed record PublicColumn(IReadOnlyCollection<string> Values, PublicUse Use)
{
    /// <summary>Whether the site has withheld values of the column before. It stays a list, even if an export is short.</summary>
    public bool IsList { get; init; }

    public static PublicColumn None { get; } = new([], PublicUse.None);

    /// <summary>The <see cref="TableOptions.FindPublic"/> of a site that has disclosed nothing yet.</summary>
    public static PublicColumn FindNone(string column) => None;
}

internal enum PublicUse { None, Numbers, Levels }
