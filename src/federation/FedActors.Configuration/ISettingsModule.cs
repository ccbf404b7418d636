namespace FedActors.Configuration;

/// <summary>
/// What a module adds to the settings of every run, and of a node. The default of each member is what happens without a module.
/// </summary>
internal interface ISettingsModule
{
    /// <summary>Further top-level settings.</summary>
    SettingSection<FederationOptions> RunSection => new();

    /// <summary>Further settings in <c>model</c>.</summary>
    SettingSection<ModelOptions> ModelSection => new();

    /// <summary>Further settings in <c>node</c>.</summary>
    SettingSection<NodeOptions> NodeSection => new();

    /// <summary>Further values of <c>data.source</c>.</summary>
    IReadOnlyList<IExampleSource> Sources => [];

    /// <summary>Returns the defaults for a file that trains in rounds.</summary>
    FederationOptions ChooseDefaults(ConfigSection root) => FederationSettings.Defaults;

    /// <summary>Returns the defaults that earlier releases applied to a seed node's file.</summary>
    FederationOptions ChooseEarlierDefaults(ConfigSection root) => FederationSettings.Defaults;

    /// <summary>Returns the stated options of any file with what the module's settings imply for other sections.</summary>
    FederationOptions CompleteStated(ConfigSection root, FederationOptions stated) => stated;

    /// <summary>Completes a training before its rounds are derived.</summary>
    TrainingOptions CompleteTraining(ConfigSection root, TrainingOptions training) => training;

    /// <summary>Returns the options with the defaults that the run's committed rounds have used.</summary>
    FederationOptions RestoreDefaults(FederationOptions run, RegisteredRun known) => run;

    /// <summary>Returns the options with the defaults that suit the data in a site's own options.</summary>
    FederationOptions FitDefaults(FederationOptions run, FederationOptions site) => run;

    /// <summary>Resets what a node does not use of the run file that it includes.</summary>
    /// <param name="usual">The defaults.</param>
    TrainingOptions ReduceForNode(TrainingOptions stated, FederationOptions usual) => stated;

    /// <summary>Completes a node's options after all of its settings have been read.</summary>
    NodeOptions CompleteNode(ConfigSection root, NodeOptions node) => node;

    /// <exception cref="HoconException">The file has a setting that must not be on a seed node.</exception>
    void CheckSeed(ConfigSection root)
    {
    }

    /// <summary>Returns the settings without effect that no declared scope reveals.</summary>
    IEnumerable<IneffectiveSetting> ListIneffective(ConfigSection root, FederationOptions run) => [];
}
