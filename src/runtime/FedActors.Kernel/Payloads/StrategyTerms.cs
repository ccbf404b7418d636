using System.ComponentModel.DataAnnotations;

namespace FedActors.Core.Strategies;

/// <summary>A strategy's name and settings, as sent to the sites in a task.</summary>
/// <param name="name">The strategy's name.</param>
/// <param name="settings">The strategy's named settings, in the order in which the strategy reads them.</param>
public sealed class StrategyTerms(string name, IReadOnlyList<StrategySetting> settings) : IEquatable<StrategyTerms>
{
    /// <summary>The maximum number of settings of a strategy.</summary>
    public const int SettingsMax = 32;

    /// <summary>The strategy's name.</summary>
    public string Name => name;

    /// <summary>The strategy's settings.</summary>
    [MaxLength(SettingsMax)]
    public IReadOnlyList<StrategySetting> Settings => settings;

    /// <inheritdoc/>
    public bool Equals(StrategyTerms? other) => other is not null && other.Name == Name && other.Settings.SequenceEqual(Settings);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as StrategyTerms);

    /// <inheritdoc/>
    public override int GetHashCode() => Name.Length + settings.Count;

    /// <inheritdoc/>
    public override string ToString() => $"{Name}({string.Join(", ", Settings.Select(setting => $"{setting.Name} = {setting.Patterns ?? $"{setting.Value:R}"}"))})";
}

/// <summary>One setting of a strategy.</summary>
/// <param name="Name">The setting's name in the configuration, relative to the strategy section.</param>
/// <param name="Value">The numeric value. A Boolean is 0 or 1.</param>
public readonly record struct StrategySetting(string Name, double Value)
{
    /// <summary>Space-separated patterns of tensor names; null for a numeric setting.</summary>
    [MaxLength(2000)]
    public string? Patterns { get; init; }
}
