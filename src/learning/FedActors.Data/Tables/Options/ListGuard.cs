namespace FedActors.Data.Tables.Options;

/// <summary>Says which values of a list may leave a site at which nobody has allowed the column.</summary>
/// <param name="Permits">Takes a value in any spelling.</param>
internal sealed record ListGuard(Predicate<string> Permits)
{
    /// <summary>Whether the values or the heading look like those of people, so that sharing a value proves nothing.</summary>
    public bool IsSuspected { get; init; }

    /// <summary>Returns the guard of a column at a site. It permits the values that are shared or already public.</summary>
    public static ListGuard Create(string column, TableOptions options)
    {
        IEnumerable<string> ListPermitted() => options.FindPublic!(column).Values.Concat(options.FindShared(column) ?? []);
        var keys = new Lazy<HashSet<string>>(() => [.. ListPermitted().Select(CategoryKey.Of)]);
        return new(value => keys.Value.Contains(CategoryKey.Of(value)));
    }
}
