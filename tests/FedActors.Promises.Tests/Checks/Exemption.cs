namespace FedActors.Promises.Tests.Checks;

/// <summary>Why a promise does not apply. The reason must lie in the method: what is merely not built is a known gap.</summary>
internal sealed record Exemption(Predicate<Kind> Covers, string Reason)
{
    public static readonly Exemption NoColumns = new(kind => kind is CnnKind, "Images are no table, and have no columns.");

    public static readonly Exemption NamedColumns = new(
        kind => kind is FormulaKind or PrivateKind or ForecastKind,
        "The job names the single columns that it needs, and a vector is not one of them.");

    public static readonly Exemption NoTestRows = new(
        kind => kind is FormulaKind, "An analysis must equal R on all stated rows, so it holds none out.");

    public static readonly Exemption NoSiteLevel = new(
        kind => kind is ForecastKind or CoxKind,
        "A forecast starts from the site's own series, and a site's level of risk cancels out of a relative hazard.");

    public static readonly Exemption NoLoop = new(kind => kind is not LoopKind, "The model has no TorchSharp loop of yours.");

    public static readonly Exemption OwnSplit = new(
        kind => kind is ForecastKind or PrivateKind,
        "A forecast is tested on its latest rows, and a private run's split is part of its guarantee.");

    public static readonly Exemption LatestRows = new(
        kind => kind is ForecastKind, "A forecast is tested on its latest rows, so no test row has a copy in training.");

    public static readonly Exemption NoClasses =
        new(kind => kind is ForecastKind, "A forecast of a number has no classes to swap.");

    public static readonly Exemption FixedSites = new(
        kind => kind is FormulaKind, "An analysis must equal R on all stated rows, so its sites are fixed.");

    public static readonly Exemption OwnLevel = new(
        kind => kind is ForecastKind, "A forecast is relative to its series' own level, so a new series can have any unit.");

    public static readonly Exemption TorchNetwork = new(
        kind => kind is TorchKind, "Image networks and your own code load into PyTorch or TorchSharp, whose tools apply.");

    public static readonly Exemption NeedsHistory = new(
        kind => kind is ForecastKind, "A forecast reads a series' history, but an ONNX file scores single rows.");
}
