namespace FedActors.Core.Strategies;

/// <summary>
/// Supplies a strategy's constructor with settings from a configuration or a task. An out-of-range setting causes an error that
/// states the setting's name, its value and the allowed range.
/// </summary>
public interface IStrategySettings
{
    /// <summary>Reads a number within inclusive bounds.</summary>
    double Number(string name, double fallback, double min, double max);

    /// <summary>Reads an integer within inclusive bounds.</summary>
    int Whole(string name, int fallback, int min, int max);

    /// <summary>Reads a Boolean.</summary>
    bool Flag(string name, bool fallback);

    /// <summary>Reads a number within inclusive bounds, and registers the setting's description for the documentation.</summary>
    double Number(string name, double fallback, double min, double max, string sentence) => Number(name, fallback, min, max);

    /// <summary>
    /// Reads an integer within inclusive bounds, and registers the setting's description for the documentation.
    /// </summary>
    int Whole(string name, int fallback, int min, int max, string sentence) => Whole(name, fallback, min, max);

    /// <summary>Reads a Boolean, and registers the setting's description for the documentation.</summary>
    bool Flag(string name, bool fallback, string sentence) => Flag(name, fallback);

    /// <summary>
    /// Reads patterns of tensor names in the syntax of <see cref="Vectors.TensorPatterns"/>; empty if none are configured.
    /// </summary>
    IReadOnlyList<string> Patterns(string name, string sentence) => [];

    /// <summary>Returns eta_g, the server's learning rate, or the fallback if no rate is configured.</summary>
    double ServerRate(double fallback);
}
