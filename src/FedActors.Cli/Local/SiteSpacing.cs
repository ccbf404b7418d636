using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Contests;

namespace FedActors.Cli.Local;

/// <summary>How the times in one site's file are spaced.</summary>
/// <param name="Sums">What the site would add to a <see cref="SeriesSurvey"/>.</param>
internal sealed record SiteSpacing(string File, double[] Sums, bool IsDate)
{
    public double Step => SeriesSurvey.Read(Sums).Step;

    public string DescribeStep() => IsDate ? ForecastSpan.Describe(Step) : Figures.Value(Step);
}
