using FedActors.Torch;

if (args is not [var model, var images])
{
    Console.Error.WriteLine("Usage: dotnet run -- MODEL.safetensors IMAGE-OR-FOLDER");
    return 2;
}

using var network = TrainedNetwork.Load<Network1.Classifier>(model);
foreach (NetworkPrediction prediction in network.Predict(images))
{
    Console.WriteLine($"{prediction.Source}: {prediction.Class ?? prediction.Problem}");
}

return 0;
