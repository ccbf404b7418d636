namespace FedActors.Core.Training;
internal static class Knob
{
    private static readonly ConcurrentDictionary<string, double> Known = new();
    public static double Of(string name, double usual) => Known.GetOrAdd(name, _ => Environment.GetEnvironmentVariable("KNOB_" + name) is { } v ? double.Parse(v, CultureInfo.InvariantCulture) : usual);
}
