using FedActors.Analyses.StatisticalMethods.Formulas;

namespace FedActors.Analyses.StatisticalMethods.Survival;

/// <summary>
/// The strata of a model whose event times never leave a site. Each stratum is subdivided by site. This class counts the sites
/// with rows in each stratum, so that the result can warn about strata that span several sites.
/// </summary>
internal sealed class SiteStrata(ModelFrame frame)
{
    private readonly Crossing _strata = new(frame.Strata);

    /// <summary>The names of the stratifying columns, such as "site and sex".</summary>
    public string Names => string.Join(" and ", frame.Strata.Select(column => column.Name).Prepend(Study.SiteColumn).Distinct());

    public int[] Of(ISiteData data) => _strata.Of(data);

    public SumLayout AddTo(SumLayout layout) =>
        layout.Fixed(SumTopic.Terms, "strata", frame.Strata.Count == 0 ? 0 : _strata.Count);

    public void Answer(ISiteData data, SumWriter sum)
    {
        int[] strata = Of(data);
        foreach ((int stratum, int people) in frame.Strata.Count == 0 ? [] : data.People.CountBy(row => strata[row]))
        {
            // Without secure aggregation, a site does not disclose its rare levels.
            sum.Integers("strata")[stratum] = data.IsMasked || people >= data.CellMin ? 1 : 0;
        }
    }

    /// <summary>Returns a warning if any stratum has rows at more than one site; otherwise null.</summary>
    public string? Read(SumReader total) => total.Integers("strata").Count(sites => sites > 1) is > 0 and var divided
        ? $"Strata are formed within each site: {divided} of the strata of {_strata.Names} {(divided == 1 ? "has" : "have")} "
            + "rows at several sites, and each site's rows are treated as a separate stratum. Results may therefore differ "
            + "from an analysis of the pooled data." : null;
}
