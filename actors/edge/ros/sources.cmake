# Included by actors/CMakeLists.txt; paths are from there.
starling_optional_part(starling_actors STARLING_ROS
  CORES
    edge/ros/controller.cpp
    edge/ros/frame_tree.cpp
    edge/ros/geometry.cpp
    edge/ros/scan_sectors.cpp
    edge/ros/simulated_robot.cpp
    edge/ros/topic_routes.cpp)
