using FedActors.Analyses.StatisticalMethods.Formulas;

namespace FedActors.Analyses.StatisticalMethods.Glm;

/// <summary>The validated settings of a model.</summary>
internal sealed record GlmOptions(Formula Formula, Family Family, string? Event, StandardErrors Errors, double Ridge)
{
    public static GlmOptions Read(AnalysisSettings settings)
    {
        var formula = Formula.Parse(settings.Text("formula"));
        string name = settings.Choice("family", [.. Family.All.Select(family => family.Name)]);
        var options = new GlmOptions(formula, Family.All.First(family => family.Name == name),
            settings.Has("event") ? settings.Text("event") : null, Clusters.ReadChoice(settings, formula),
            settings.Number("ridge", 0));
        return options.Ridge is < 0 or > 1e30
            ? throw new AnalysisException($"expected a number from 0 to 1e30, found {options.Ridge}.") { Setting = "ridge" }
            : options.Event is not null && options.Family != Family.Binomial
            ? throw new AnalysisException(
                $"this setting applies only to family = binomial, not {name}. Remove it.") { Setting = "event" }
            : options;
    }

    public ModelFrame FrameIn(Study study) => new(Formula, study, Family.Outcome, Event);
}
