using FedActors.Core.Strategies;

namespace FedActors.Core.Tests.Strategies;

/// <summary>Strategy settings for a test. Omitted settings have their defaults.</summary>
internal sealed class GivenSettings(params (string Name, double Value)[] given) : IStrategySettings
{
    public double Number(string name, double fallback, double min, double max)
    {
        double value = given.FirstOrDefault(each => each.Name == name, (Name: name, Value: fallback)).Value;
        return value >= min && value <= max ? value : throw new ArgumentException($"{name} is {value}; allowed are {min} to {max}.");
    }

    public int Whole(string name, int fallback, int min, int max) => (int)Number(name, fallback, min, max);

    public bool Flag(string name, bool fallback) => Number(name, fallback ? 1 : 0, 0, 1) != 0;

    public double ServerRate(double fallback) => Number("server-learning-rate", fallback, 0, 1e6);
}
