namespace FedActors.Core.Selection;

/// <summary>Checks that the selection method is compatible with the other settings of a training run.</summary>
public static class SelectionRules
{
    /// <summary>
    /// If the run cannot use this selection method, returns the name of the setting to change and an error message; otherwise
    /// returns null.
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
                ? "but with privacy.mechanism = central, the accounting requires every site to be sampled in secret with the "
                    + "same probability; set selection.name = auto."
            : run.Versions is not null && kind is not (SelectionKind.Auto or SelectionKind.Uniform)
                ? "but with run.mode other than rounds, a site gets a new task as soon as it is free, so there is no cohort to "
                    + "choose; set selection.name = uniform."
            : withheld is not null ? $"which needs each site's loss, but {withheld}, sites do not report their loss; set "
                + "selection.name = fedcs or uniform."
            : kind != SelectionKind.Poisson ? null
            : run.Encryption is not null ? "but secure aggregation (aggregation.encryption) requires a cohort of fixed size; "
                + "set selection.name = uniform."
            : run.OverSelection != 1 ? $"which uses every sampled site, but run.over-selection = {run.OverSelection} uses only "
                + "the sites that answer first; set run.over-selection = 1."
            : null;
        return flaw is null ? null : ("selection.name", $"found {name}, {flaw}");
    }
}
