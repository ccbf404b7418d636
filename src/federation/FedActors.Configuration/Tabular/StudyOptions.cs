using System.Diagnostics.CodeAnalysis;

namespace FedActors.Configuration.Tabular;

/// <summary>A run that adds the sites' answers to queries: analyses, trees, a contest or a private model.</summary>
internal record StudyOptions : FederationOptions
{
    [SetsRequiredMembers]
    public StudyOptions(FederationOptions shared, StudyPlan plan)
        : base(shared) => Plan = plan;

    public StudyPlan Plan { get; init; }

    /// <summary>Whether the file leaves secure aggregation unset, so that the number of sites decides.</summary>
    public bool MasksByDefault { get; init; }

    public override RunKind Kind => Plan.TrainsModel ? RunKind.Trees : RunKind.Analysis;

    public override bool TrainsModel => Plan.TrainsModel;

    public override bool HasFixedSites => !Run.SelectsAll;

    public override IReadOnlyList<string> RequiredSites => Run.Sites;

    /// <remarks>A study's core protects its sites, not its quorum.</remarks>
    public override RunOptions SteeredRun => Run with { Encryption = null, CohortSize = Math.Max(Data.Centres, Run.UploadsMin) };

    public override RestartTerms Restart => new(
        MayDropMasks: MasksByDefault, SpendsBudget: Plan.Privacy is not null,
        KeepsProgress: Plan.TrainsTrees && !IsAutomatic && Validation is null);

    public override bool IsMaskedWith(int sites) => ForStudyOf(sites).Run.Encryption is not null;

    public override bool LeavesMasksOpen => MasksByDefault;

    public override bool CanNameSites => true;

    public override bool CanHaveShifts => Run.SelectsAll || Run.MembersExpected is not null;

    public override bool CanBeAutomatic => true;

    public override TensorFile PackModel(StartingModel from) => EarlierModels.BlobOf(from, isScored: this is ScoringOptions);

    public override bool RefusesIgnored => Plan.IsContest;

    public override string? ExplainIgnored(string path) => StudyRun.WhyIgnored(path, this);

    public override HoconException RefuseAsTraining(ConfigSection root) => TrainsModel
        ? root.Error("model.kind", $"found {SettingType.Kebab(Model.Kind)}, which this command does not support. "
            + "Use fedactors run, simulate, sweep or start.")
        : root.Error(root.HasValue(StudySettings.Several) ? StudySettings.Several : StudySettings.One,
            "this command is for runs that train a model. Analyses are computed by fedactors run, simulate or start.");

    /// <summary>
    /// Returns the options for a study with the given number of sites. Secure aggregation is enabled for three or more sites,
    /// unless the file configures it explicitly.
    /// </summary>
    public StudyOptions ForStudyOf(int sites) => !MasksByDefault || sites < SecAggSetting.CohortMin ? this
        : this with { MasksByDefault = false, Run = Run with { Encryption = new SecAggOptions { Kind = SecAggKind.Secagg } } };
}
