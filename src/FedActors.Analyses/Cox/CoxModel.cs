using FedActors.Analyses.Formulas;
using FedActors.Analyses.Suppression;

namespace FedActors.Analyses.Cox;

/// <summary>A fitted Cox model. Its linear predictor is 0 where the design's centred columns are.</summary>
/// <param name="Baseline">Ascending in time; null unless all rows have one baseline hazard.</param>
internal sealed record CoxModel(Coding Coding, double[] Coefficients, BaselinePoint[]? Baseline)
{
    public static CoxModel Read(JsonElement model) => model.Deserialize(CoxJson.Default.CoxModel)!;

    /// <summary>
    /// The model of a finished fit. A published step of its baseline covers at least the threshold's number of events.
    /// </summary>
    public static CoxModel Of(CoxPlan plan, CoxQuery last)
    {
        if (last.Times is not { } times || plan.Frame.Strata.Count > 0)
        {
            return new CoxModel(last.Coding!, last.Coefficients, null);
        }

        double atCentre = times.Centre.Zip(last.Coefficients.Append(1), (value, coefficient) => value * coefficient).Sum();
        (var published, long events, long all) = (new SpacedCounts(plan.Frame.Study.CellMin), 0, times.Sets.Events.Sum());
        var baseline = new List<BaselinePoint>();
        foreach ((int interval, long tied, double hazard) in times.Cells.Zip(times.Sets.Events, last.Hazards!.Cumulative))
        {
            // The events that are left show that enough rows are still at risk.
            if (all - events >= plan.Frame.Study.CellMin && published.Admit(events += tied))
            {
                baseline.Add(new BaselinePoint(plan.Grid!.TimeOf(interval), Math.Log(hazard) - atCentre));
            }
        }

        return new CoxModel(last.Coding!, last.Coefficients, [.. baseline]);
    }

    /// <summary>The probability of no event up to a time; null without a baseline, and after its last step.</summary>
    public double? Survival(double linearPredictor, double time) => Baseline is not [.., var last] || time > last.Time ? null
        : Baseline.LastOrDefault(point => point.Time <= time) is { } step ? Math.Exp(-Math.Exp(step.LogHazard + linearPredictor))
        : 1;
}

/// <param name="LogHazard">The logarithm of the cumulative hazard at a linear predictor of 0.</param>
internal sealed record BaselinePoint(double Time, double LogHazard);
