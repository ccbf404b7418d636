namespace FedActors.Daemon.Logging;

internal static class SettingLog
{
    /// <summary>Logs a warning for each setting that has no effect.</summary>
    public static void Warn(this ILogger log, IEnumerable<IneffectiveSetting> settings)
    {
        foreach (IneffectiveSetting setting in settings)
        {
            log.Event(LogLevel.Warning, "setting", $"{setting}", ("setting", setting.Path), ("place", $"{setting.Origin}"));
        }
    }
}
