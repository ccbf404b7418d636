namespace FedActors.Configuration.Options;

/// <summary>A setting that appears in a file in which it has no effect.</summary>
/// <param name="Problem">Why the setting has no effect, and where it belongs.</param>
internal sealed record IneffectiveSetting(string Path, HoconOrigin Origin, string Problem)
{
    public override string ToString() => $"{Origin}: {Path} {Problem}";
}
