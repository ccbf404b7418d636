namespace FedActors.Configuration.Options;

/// <summary>A setting that appears in a file in which it has no effect.</summary>
/// <param name="Problem">Why the setting has no effect, and where it belongs.</param>
internal sealed record IneffectiveSetting(string Path, HoconOrigin Origin, string Problem)
{
    /// <summary>Whether the setting was meant to restrict or protect. No run may then begin with this file.</summary>
    public bool Protects { get; init; }

    /// <summary>Whether the setting asks for a training that the run's model never does. No run may begin so either.</summary>
    public bool IsExcluded { get; init; }

    /// <exception cref="HoconException">One of the settings restricts or protects, or is excluded.</exception>
    public static void RequireProtections(IReadOnlyList<IneffectiveSetting> settings)
    {
        if (settings.FirstOrDefault(setting => setting.Protects) is { } lost)
        {
            throw new HoconException(lost.Origin, lost.Path,
                $"it {lost.Problem} A setting that restricts or protects must take effect, so correct or remove it.");
        }

        if (settings.FirstOrDefault(setting => setting.IsExcluded) is { } excluded)
        {
            throw new HoconException(excluded.Origin, excluded.Path, $"it {excluded.Problem}");
        }
    }

    public override string ToString() => $"{Origin}: {Path} {Problem}";
}
