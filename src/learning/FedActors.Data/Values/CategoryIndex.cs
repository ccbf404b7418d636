namespace FedActors.Data.Values;

/// <summary>Maps a site's levels or classes to their indices in the run's schema, ignoring differences in spelling.</summary>
internal sealed class CategoryIndex(IReadOnlyList<string> words)
{
    private readonly Dictionary<string, int> _places = words.Index().DistinctBy(word => CategoryKey.Of(word.Item))
        .ToDictionary(word => CategoryKey.Of(word.Item), word => word.Index, StringComparer.Ordinal);

    private readonly bool _areYesNo = Wording.AreYesNo(words);

    /// <summary>Returns the index of a level in the run's schema, or -1 if the schema does not list it.</summary>
    public int Of(string word) => _places.TryGetValue(CategoryKey.Of(word), out int place) ? place
        : _areYesNo && Wording.YesOrNo(word) is { } yes ? (Wording.YesOrNo(words[0]) == yes ? 0 : 1) : -1;
}
