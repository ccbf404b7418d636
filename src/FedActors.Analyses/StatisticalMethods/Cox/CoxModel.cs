using FedActors.Analyses.StatisticalMethods.Formulas;
using FedActors.Analyses.StatisticalMethods.Suppression;

namespace FedActors.Analyses.StatisticalMethods.Cox;

/// <summary>A fitted Cox model. The linear predictor is 0 if all centred design columns are 0.</summary>
/// <param name="Baseline">The baseline hazard in ascending order of time, or null unless all rows share one baseline.</param>
internal sealed record CoxModel(Coding Coding, double[] Coefficients, BaselinePoint[]? Baseline)
{
    public static CoxModel Read(JsonElement model) => model.Deserialize(CoxJson.Default.CoxModel)!;

    /// <summary>
    /// Builds the model from a finished fit. Each published step of the baseline hazard covers at least as many events as the
    /// disclosure threshold requires.
    /// </summary>
    public static CoxModel Of(CoxPlan plan, CoxQuery last, Census census)
    {
        if (last.Times is not { } times || plan.Frame.Strata.Count > 0)
        {
            return new CoxModel(last.Coding!, last.Coefficients, null);
        }

        double atCentre = times.Centre.Zip(last.Coefficients.Append(1), (value, coefficient) => value * coefficient).Sum();
        int eventsMin = plan.Frame.Study.RowsMinWith(((long)census.OutcomeSum - census.People?[2]) ?? 0);
        (var published, long events, long all) = (new SpacedCounts(eventsMin), 0, times.Sets.Events.Sum());
        var baseline = new List<BaselinePoint>();
        foreach ((int interval, long tied, double hazard) in times.Cells.Zip(times.Sets.Events, last.Hazards!.Cumulative))
        {
            // The number of remaining events is a lower bound on the number of rows that are still at risk.
            if (all - events >= eventsMin && published.Admit(events += tied))
            {
                baseline.Add(new BaselinePoint(plan.Grid!.TimeOf(interval), Math.Log(hazard) - atCentre));
            }
        }

        return new CoxModel(last.Coding!, last.Coefficients, [.. baseline]);
    }

    /// <summary>
    /// Returns the survival probability at a time, or null if there is no baseline or the time is after its last step.
    /// </summary>
    public double? Survival(double linearPredictor, double time) => Baseline is not [.., var last] || time > last.Time ? null
        : Baseline.LastOrDefault(point => point.Time <= time) is { } step ? Math.Exp(-Math.Exp(step.LogHazard + linearPredictor))
        : 1;
}

/// <param name="LogHazard">The logarithm of the cumulative hazard at a linear predictor of 0.</param>
internal sealed record BaselinePoint(double Time, double LogHazard);
