namespace FedActors.Reports.Pages;

/// <summary>A privacy plan as text and numbers for display.</summary>
/// <param name="Noise">Lines that state the calibrated noise or its privacy cost.</param>
/// <param name="Curve">Epsilon at selected rounds, including the last.</param>
/// <param name="Figures">The headline numbers.</param>
/// <param name="Costs">Lines that describe how the noise affects learning and what the privacy accounting covers.</param>
/// <param name="Json">All of the plan's numbers as a single-line JSON object.</param>
internal sealed record PlanText(
    string Question, IReadOnlyList<string> Noise, string Accountant, IReadOnlyList<EpsilonPoint> Curve, IReadOnlyList<PlanFigure> Figures, IReadOnlyList<string> Costs, string Json)
{
    /// <summary>Epsilon after the first round and after 10 %, 50 % and 100 % of the rounds.</summary>
    public IEnumerable<EpsilonPoint> Milestones => EpsilonPoint.Milestones(Curve[^1].Round).Select(round => Curve.First(point => point.Round >= round));
}
