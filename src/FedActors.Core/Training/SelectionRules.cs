namespace FedActors.Core.Selection;

/// <summary>Which ways of selecting agree with the other settings of a training run.</summary>
public static class SelectionRules
{
    /// <summary>
    /// Why a run cannot choose so: the setting to change, and a sentence on what was found there; null where it can.
    /// </summary>
    public static (string Setting, string Flaw)? ValidateFor(this SelectionOptions selection, RunOptions run)
    {
        SelectionKind kind = selection.Kind;
        string name = kind == SelectionKind.PowerOfChoice ? "power-of-choice" : kind.ToString().ToLowerInvariant();
        string? withheld = !selection.NeedsLosses ? null
            : run.Encryption is not null ? "with aggregation.encryption other than none"
            : run.Privacy is not null ? "with privacy.mechanism other than none"
            : run.Local.ExamplePrivacy is not null ? "with training.example-privacy"
            : null;
        string? flaw = run.Privacy?.Mechanism == PrivacyMechanism.Central && kind is not (SelectionKind.Auto or SelectionKind.Poisson)
                ? "but with privacy.mechanism = central the account counts on everybody's being drawn in secret with the same chance; set selection.name = auto."
            : run.Versions is not null && kind is not (SelectionKind.Auto or SelectionKind.Uniform)
                ? "but with run.mode other than rounds a centre is asked again as soon as it is free, so that there is no cohort to choose; set selection.name = uniform."
            : withheld is not null ? $"which goes by the centres' losses, but {withheld} no loss leaves a centre; set selection.name = fedcs or uniform."
            : kind != SelectionKind.Poisson ? null
            : run.Encryption is not null ? "but with aggregation.encryption other than none a cohort needs the size that its masks were planned for; set selection.name = uniform."
            : run.OverSelection != 1 ? $"which takes whoever was drawn, with run.over-selection = {run.OverSelection}, which takes whoever comes first; set over-selection = 1."
            : null;
        return flaw is null ? null : ("selection.name", $"found {name}, {flaw}");
    }
}
