using System.Diagnostics.CodeAnalysis;

namespace FedActors.Hocon;

internal static class HoconLookup
{
    /// <summary>
    /// Finds the value at a path such as <c>network.port</c>. Names that contain dots must be in double quotes.
    /// </summary>
    /// <returns>False if a name in the path is absent, or its parent is not an object.</returns>
    public static bool TryFind(this HoconObject root, string path, [NotNullWhen(true)] out HoconValue? value)
    {
        value = root;
        foreach (var name in KeyPathParser.Parse(path).Names)
        {
            if (value is not HoconObject inner || !inner.Fields.TryGetValue(name, out var field))
            {
                value = null;
                return false;
            }

            value = field.Value;
        }

        return true;
    }
}
