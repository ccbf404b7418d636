extern alias cluster;

using cluster::FedActors.Cluster.Membership;

namespace FedActors.Cli.Checks;

/// <summary>Warns of the settings in a file's <c>akka</c> section that the process would name at its start.</summary>
internal static class AkkaCheck
{
    public static void Report(string file, string[] settings)
    {
        // The rest of the check reports a missing or empty file.
        if (File.Exists(file) && ConfigurationLoader.Load(file, settings) is var root && root.HasValue("akka"))
        {
            AkkaReview.ReadSection(AkkaSettings.Read(root), (path, problem) =>
                SettingWarnings.Report([new IneffectiveSetting(path, root.OriginOf(path), problem)], Terminal.Errors));
        }
    }
}
