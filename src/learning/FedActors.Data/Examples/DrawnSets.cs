using System.Collections;

namespace FedActors.Data.Examples;

/// <summary>Generated sets, one for each site. A set is drawn when it is first read, so an idle site costs nothing.</summary>
/// <param name="draw">Returns a site's set. It must be thread-safe.</param>
/// <param name="countOf">Returns the size of a site's set, if possible without drawing it.</param>
internal sealed class DrawnSets(int sites, Func<int, ExampleSet> draw, Func<int, int> countOf) : IReadOnlyList<ExampleSet>
{
    public int Count => sites;

    public ExampleSet this[int index] => draw(index);

    /// <summary>Returns the size of a site's set in any list of sets.</summary>
    public static int CountExamples(IReadOnlyList<ExampleSet> sets, int site) =>
        sets is DrawnSets drawn ? drawn.CountOf(site) : sets[site].Count;

    public IEnumerator<ExampleSet> GetEnumerator() => Enumerable.Range(0, sites).Select(draw).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private int CountOf(int site) => countOf(site);
}
