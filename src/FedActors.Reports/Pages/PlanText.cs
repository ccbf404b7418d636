namespace FedActors.Reports.Pages;

/// <summary>A plan in sentences and figures that a person can act on.</summary>
/// <param name="Noise">How the noise was found or what it costs, in one or more lines.</param>
/// <param name="Curve">Epsilon after some rounds, the last included.</param>
/// <param name="Figures">The most important numbers.</param>
/// <param name="Costs">What the noise does to learning, and what is accounted and what is not.</param>
/// <param name="Json">All numbers as one JSON object on one line.</param>
internal sealed record PlanText(
    string Question, IReadOnlyList<string> Noise, string Accountant, IReadOnlyList<EpsilonPoint> Curve, IReadOnlyList<PlanFigure> Figures, IReadOnlyList<string> Costs, string Json)
{
    /// <summary>Epsilon after the first round, a tenth, a half and all of them.</summary>
    public IEnumerable<EpsilonPoint> Milestones => EpsilonPoint.Milestones(Curve[^1].Round).Select(round => Curve.First(point => point.Round >= round));
}
