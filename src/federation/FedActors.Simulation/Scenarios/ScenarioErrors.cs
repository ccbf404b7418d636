using FedActors.Hocon;
using FedActors.Hocon.Values;

namespace FedActors.Simulation.Scenarios;

/// <summary>
/// Lists all errors of a scenario. A reader stops at its first error, so the scenario is read again without each faulty setting.
/// </summary>
internal sealed class ScenarioErrors
{
    private const int ReadingsMax = 100;

    private readonly List<HoconException> _errors = [];
    private readonly HashSet<string> _skipped = [];

    /// <summary>Returns an error that lists the one that a reader has found, and all others.</summary>
    /// <param name="read">Reads the scenario's sections from the given root.</param>
    public static HoconException Complete(HoconException found, ConfigSection root, Action<ConfigSection> read)
    {
        List<HoconException> all = new ScenarioErrors().List(root, read);
        bool hasMore = all.Count > found.All.Count && found.All.All(error => all.Exists(each => each.Path == error.Path));
        return hasMore ? new HoconException(all) : found;
    }

    private static string SectionOf(HoconException error) => error.Path.Split('.')[0];

    private List<HoconException> List(ConfigSection root, Action<ConfigSection> read)
    {
        for (int reading = 0; reading < ReadingsMax; reading++)
        {
            HoconException? error = FindError(root.Skip(_skipped), read);
            if (error is { IsCombined: true })
            {
                // A conflict beside an invalid value may be one with the default that has replaced that value.
                string[] invalid = [.. _errors.Where(each => !each.IsUnknownSetting).Select(SectionOf)];
                _errors.AddRange(error.All.Where(conflict => !invalid.Contains(SectionOf(conflict))));
            }

            if (error is null || error.IsCombined || !Skip(error))
            {
                break;
            }
        }

        return _errors;
    }

    private static HoconException? FindError(ConfigSection root, Action<ConfigSection> read)
    {
        try
        {
            try
            {
                read(root);
            }
            catch (HoconException conflicts) when (conflicts.IsCombined)
            {
                // Conflicts are found once every setting has been read, and a misspelt name can be their cause.
                HostSettings.RejectUnknown(root);
                throw;
            }

            HostSettings.RejectUnknown(root);
            return null;
        }
        catch (HoconException error)
        {
            return error;
        }
        catch (Exception error) when (error is MalformedInputException or ArgumentException)
        {
            // This is about another file, or follows from a skipped setting. The next attempt of the user reports it.
            return null;
        }
    }

    /// <summary>Skips the error's setting or, if that has not helped before, the section around it.</summary>
    /// <returns>False if nothing is left to skip.</returns>
    private bool Skip(HoconException error)
    {
        if (!_skipped.Contains(error.Path))
        {
            _errors.Add(error);
        }

        for (string path = error.Path; path != ""; path = path[..Math.Max(0, path.LastIndexOfAny(['.', '[']))])
        {
            if (_skipped.Add(path))
            {
                return true;
            }
        }

        return false;
    }
}
